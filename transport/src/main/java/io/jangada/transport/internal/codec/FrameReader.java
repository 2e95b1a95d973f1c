package io.jangada.transport.internal.codec;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Codec;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.transport.TransportLimits;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses a received batch into frames. Every count and length is checked against the remaining
 * bytes and against its limit before it is used. Payloads share the batch's array.
 */
public final class FrameReader {
    private final TransportLimits limits;
    private final Bytes bytes;
    private final ByteBuffer in;
    private int payloadsLeft;

    private FrameReader(TransportLimits limits, Bytes bytes) {
        this.limits = limits;
        this.bytes = bytes;
        this.in = bytes.buffer();
        this.payloadsLeft = limits.batchPayloadsMax();
    }

    /**
     * Returns all frames in order, or throws, so that a batch with one bad frame delivers nothing.
     */
    public static List<Frame> read(Bytes bytes, ServerId from, TransportLimits limits)
            throws Malformed {
        FrameReader reader = new FrameReader(limits, bytes);
        reader.readHeader(from);
        List<Frame> frames = new ArrayList<>();
        while (reader.in.hasRemaining()) {
            if (frames.size() == limits.batchFramesMax()) {
                throw new Malformed(
                        "the batch has more than " + limits.batchFramesMax() + " frames");
            }
            frames.add(reader.readFrame());
        }
        return frames;
    }

    private void readHeader(ServerId from) throws Malformed {
        if (in.remaining() < PeerProtocol.BATCH_HEADER_BYTES) {
            throw new Malformed(
                    "the batch has only " + in.remaining() + " bytes, too few for its header");
        }
        int version = in.get() & 0xff;
        if (version != PeerProtocol.PROTOCOL_VERSION) {
            throw new Malformed("the batch has the unsupported format version " + version);
        }
        long sender = in.getLong();
        if (sender != from.value()) {
            throw new Malformed(
                    "the batch names sender %x, but the stream's hello named %s"
                            .formatted(sender, from));
        }
    }

    private Frame readFrame() throws Malformed {
        if (in.remaining() < PeerProtocol.FRAME_HEADER_BYTES) {
            throw new Malformed("a frame header is truncated");
        }
        int length = in.getInt();
        if (length < PeerProtocol.FRAME_HEADER_BYTES - 4
                || length > in.remaining()
                || length > limits.frameBytesMax() - 4) {
            throw new Malformed(
                    "a frame has an invalid length of %s bytes, with %s bytes left in the batch"
                            .formatted(length, in.remaining()));
        }
        int end = in.position() + length;
        long group = in.getLong();
        int messageLength = in.getInt();
        if (messageLength < 0 || messageLength > end - in.position()) {
            throw new Malformed("a message has an invalid length of " + messageLength + " bytes");
        }
        int start = in.position();
        in.position(start + messageLength);
        // Each payload takes at least one byte, which bounds how many a message may declare.
        int payloadsMax = Math.min(payloadsLeft, end - in.position());
        Message message =
                Codec.decodeMessage(bytes.slice(start, start + messageLength), payloadsMax);
        return new Frame(group, message, readPayloads(end, message.sizes()));
    }

    private List<Payload> readPayloads(int end, Sizes sizes) throws Malformed {
        int rest = end - in.position();
        if (sizes.total() + (long) sizes.count() * PeerProtocol.PAYLOAD_HEADER_BYTES != rest) {
            throw new Malformed(
                    "a message declares %s payloads of %s bytes, but its frame has %s bytes left"
                            .formatted(sizes.count(), sizes.total(), rest));
        }
        if (sizes.count() == 0) {
            return List.of();
        }
        payloadsLeft -= sizes.count();
        List<Payload> payloads = new ArrayList<>(sizes.count());
        for (int i = 0; i < sizes.count(); i++) {
            Payload.Kind kind = kind(in.get() & 0xff);
            int start = in.position();
            in.position(start + sizes.at(i));
            payloads.add(new Payload(kind, bytes.slice(start, in.position())));
        }
        return payloads;
    }

    private static Payload.Kind kind(int code) throws Malformed {
        for (Payload.Kind kind : Payload.Kind.values()) {
            if (kind.code() == code) {
                return kind;
            }
        }
        throw new Malformed("payload kind " + code + " is unknown");
    }
}
