package io.jangada.server.etcd.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.streaming.MessageBatch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The encoding of batched watch responses, compared with protobuf's. */
final class EncodedWatchResponseTest {
    private static WatchResponse response(long revision, String... keys) {
        WatchResponse.Builder response =
                WatchResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision));
        for (String key : keys) {
            response.addEvents(
                    Event.newBuilder()
                            .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key))));
        }
        return response.build();
    }

    private static WatchResponse withWatchId(long id, WatchResponse response) {
        return response.toBuilder().setWatchId(id).build();
    }

    private static ByteString frames(List<WatchResponse> responses) {
        List<ByteString> parts =
                responses.stream()
                        .map(each -> EncodedWatchResponse.of(each).frame(each.getWatchId()))
                        .toList();
        ByteBuf frames =
                new MessageBatch(parts, ByteString.copyFrom(parts).size(), 0, 0)
                        .encode(ByteBufAllocator.DEFAULT);
        ByteString copy = ByteString.copyFrom(frames.nioBuffer());
        assertThat(frames.release()).isTrue();
        return copy;
    }

    /** Parses the gRPC messages as a client would. */
    private static List<WatchResponse> read(ByteString frames) throws Exception {
        List<WatchResponse> responses = new ArrayList<>();
        ByteBuffer in = frames.asReadOnlyByteBuffer();
        while (in.hasRemaining()) {
            assertThat(in.get()).as("compressed").isZero();
            ByteBuffer message = in.slice(in.position() + Integer.BYTES, in.getInt());
            in.position(in.position() + message.remaining());
            responses.add(WatchResponse.parseFrom(message));
        }
        return responses;
    }

    @Test
    void batchDecodesToOriginalResponses() throws Exception {
        WatchResponse few = response(7, "a", "b");
        WatchResponse others = response(8, "c");
        List<WatchResponse> responses =
                List.of(
                        withWatchId(1, few),
                        withWatchId(2, few),
                        withWatchId(3, others),
                        withWatchId(1, few).toBuilder().setFragment(true).build(),
                        withWatchId(WatchStream.NO_WATCH_ID, few),
                        withWatchId(300, response(9)).toBuilder().setCanceled(true).build(),
                        WatchResponse.getDefaultInstance());
        assertThat(read(frames(responses))).isEqualTo(responses);
        for (WatchResponse each : responses) {
            EncodedWatchResponse encoded = EncodedWatchResponse.of(each);
            assertThat(encoded.decode(each.getWatchId())).isEqualTo(each);
            assertThat(encoded.bytes(each.getWatchId())).isEqualTo(each.getSerializedSize());
        }
    }

    @Test
    void encodingMatchesProtobufByteForByte() {
        WatchResponse response =
                withWatchId(300, response(7, "a", "b")).toBuilder().setFragment(true).build();

        assertThat(frames(List.of(response)).substring(MessageEncoder.GRPC_PREFIX_BYTES))
                .isEqualTo(response.toByteString());
    }
}
