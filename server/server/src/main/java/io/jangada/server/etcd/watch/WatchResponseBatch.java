package io.jangada.server.etcd.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.streaming.MessageBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * A batch of responses for the watchers of one stream, sent as consecutive gRPC messages in one
 * buffer.
 *
 * @param bytes the size of the messages without their gRPC prefixes
 */
record WatchResponseBatch(List<? extends AddressedResponse> responses, int bytes)
        implements MessageBatch {
    /** The gRPC prefix of each message: a compression flag and the length. */
    static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /** A response addressed to the watcher with this ID. */
    interface AddressedResponse {
        long id();

        EncodedWatchResponse encode();

        /** Returns the size of the encoded message. */
        default int bytes() {
            return encode().bytes() + idBytes(id());
        }
    }

    static int idBytes(long id) {
        return id == 0
                ? 0
                : CodedOutputStream.computeInt64Size(WatchResponse.WATCH_ID_FIELD_NUMBER, id);
    }

    static WatchResponseBatch of(List<? extends AddressedResponse> addressed) {
        int bytes = 0;
        for (AddressedResponse each : addressed) {
            bytes += each.bytes();
        }
        return new WatchResponseBatch(addressed, bytes);
    }

    /** Returns one response as a gRPC message, without a copy of its events. */
    static ByteString frame(AddressedResponse response) {
        return ByteString.copyFrom(ByteBuffer.allocate(PREFIX_BYTES).putInt(1, response.bytes()))
                .concat(response.encode().header())
                .concat(WatchResponse.newBuilder().setWatchId(response.id()).build().toByteString())
                .concat(response.encode().body());
    }

    @Override
    public int encodedBytes() {
        return bytes + messages() * PREFIX_BYTES;
    }

    @Override
    public ByteBuf encode(ByteBufAllocator allocator) {
        int size = encodedBytes();
        ByteBuf frames = allocator.directBuffer(size);
        CodedOutputStream out = CodedOutputStream.newInstance(frames.nioBuffer(0, size));
        try {
            for (AddressedResponse each : responses) {
                write(each, out);
            }
            out.flush();
        } catch (IOException impossible) {
            frames.release();
            throw new UncheckedIOException(
                    "the watch responses are longer than their computed size", impossible);
        }
        return frames.writerIndex(size);
    }

    private static void write(AddressedResponse response, CodedOutputStream out)
            throws IOException {
        out.write((byte) 0);
        // gRPC's length is big-endian, but protobuf writes little-endian.
        out.writeFixed32NoTag(Integer.reverseBytes(response.bytes()));
        out.writeRawBytes(response.encode().header());
        if (response.id() != 0) {
            out.writeInt64(WatchResponse.WATCH_ID_FIELD_NUMBER, response.id());
        }
        out.writeRawBytes(response.encode().body());
    }

    @Override
    public void forEachMessage(Consumer<Object> send) {
        toMessages().forEach(send);
    }

    /** Returns the responses as separate messages. */
    List<WatchResponse> toMessages() {
        return responses.stream()
                .map(each -> each.encode().decode().toBuilder().setWatchId(each.id()).build())
                .toList();
    }

    @Override
    public int messages() {
        return responses.size();
    }
}
