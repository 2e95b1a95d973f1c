package io.jangada.transport.internal.codec;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.internal.Codec;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.internal.protocol.PeerProtocol;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses a received batch into frames. Every count and length is checked against the remaining
 * bytes and against its limit before it is used. Payloads share the batch's array.
 */
public final class FrameReader {
    private static final Payload.Kind[] KINDS = Payload.Kind.values();

    private final TransportLimits limits;
    private final Bytes bytes;
    private int position;
    private int payloadsLeft;

    private FrameReader(TransportLimits limits, Bytes bytes) {
        this.limits = limits;
        this.bytes = bytes;
        this.payloadsLeft = limits.batchPayloadsMax();
    }

    /**
     * Returns all frames in order, or throws, so that a batch with one bad frame delivers nothing.
     */
    public static List<Frame> read(Bytes bytes, ServerId from, TransportLimits limits)
            throws Malformed {
        FrameReader reader = new FrameReader(limits, bytes);
        reader.readHeader(from);
        List<Frame> frames = new ArrayList<>(1);
        while (reader.remaining() > 0) {
            if (frames.size() == limits.batchFramesMax()) {
                throw new Malformed(
                        "the batch has more than " + limits.batchFramesMax() + " frames");
            }
            frames.add(reader.readFrame());
        }
        return frames;
    }

    private void readHeader(ServerId from) throws Malformed {
        if (remaining() < PeerProtocol.BATCH_HEADER_BYTES) {
            throw new Malformed(
                    "the batch has only " + remaining() + " bytes, too few for its header");
        }
        int version = (int) readNumber(Byte.BYTES);
        if (version != PeerProtocol.PROTOCOL_VERSION) {
            throw new Malformed("the batch has the unsupported format version " + version);
        }
        long sender = readNumber(Long.BYTES);
        if (sender != from.value()) {
            throw new Malformed(
                    "the batch names sender %x, but the stream's hello named %s"
                            .formatted(sender, from));
        }
    }

    private Frame readFrame() throws Malformed {
        if (remaining() < PeerProtocol.FRAME_HEADER_BYTES) {
            throw new Malformed("a frame header is truncated");
        }
        int length = (int) readNumber(Integer.BYTES);
        if (length < PeerProtocol.FRAME_HEADER_BYTES - 4
                || length > remaining()
                || length > limits.frameBytesMax() - 4) {
            throw new Malformed(
                    "a frame has an invalid length of %s bytes, with %s bytes left in the batch"
                            .formatted(length, remaining()));
        }
        int end = position + length;
        long group = readNumber(Long.BYTES);
        int messageLength = (int) readNumber(Integer.BYTES);
        if (messageLength < 0 || messageLength > end - position) {
            throw new Malformed("a message has an invalid length of " + messageLength + " bytes");
        }
        Bytes encoded = readBytes(messageLength);
        // Each payload takes at least one byte, which bounds how many a message may declare.
        int payloadsMax = Math.min(payloadsLeft, end - position);
        Message message = Codec.decodeMessage(encoded, payloadsMax);
        return new Frame(group, message, readPayloads(end, message.sizes()));
    }

    private List<Payload> readPayloads(int end, Sizes sizes) throws Malformed {
        int rest = end - position;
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
            Payload.Kind kind = kind((int) readNumber(Byte.BYTES));

            payloads.add(new Payload(kind, readBytes(sizes.at(i))));
        }
        return payloads;
    }

    private int remaining() {
        return bytes.size() - position;
    }

    private long readNumber(int size) {
        long value = 0;
        for (int i = 0; i < size; i++) {
            value = value << Byte.SIZE | Byte.toUnsignedLong(bytes.at(position++));
        }
        return value;
    }

    private Bytes readBytes(int size) {
        position += size;
        return bytes.slice(position - size, position);
    }

    private static Payload.Kind kind(int code) throws Malformed {
        for (Payload.Kind kind : KINDS) {
            if (kind.code() == code) {
                return kind;
            }
        }
        throw new Malformed("payload kind " + code + " is unknown");
    }
}
