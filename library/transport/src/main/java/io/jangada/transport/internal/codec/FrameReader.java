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
    /** In the order of their codes, from 1. */
    private static final Payload.Kind[] KINDS = {
        Payload.Kind.NO_OP, Payload.Kind.COMMAND, Payload.Kind.CONFIGURATION
    };

    private FrameReader() {}

    /**
     * Returns all frames in order, or throws, so that a batch with one bad frame delivers nothing.
     */
    public static List<Frame> read(Bytes bytes, ServerId from, TransportLimits limits)
            throws Malformed {
        if (bytes.size() < PeerProtocol.BATCH_HEADER_BYTES
                || bytes.at(0) != PeerProtocol.PROTOCOL_VERSION
                || bytes.longAt(1) != from.value()) {
            throw new Malformed(describeInvalidHeader(bytes, from));
        }
        List<Frame> frames = new ArrayList<>(1);
        int payloadsLeft = limits.batchPayloadsMax();
        for (int at = PeerProtocol.BATCH_HEADER_BYTES; at < bytes.size(); ) {
            if (frames.size() == limits.batchFramesMax()) {
                throw new Malformed(
                        "the batch has more than " + limits.batchFramesMax() + " frames");
            }
            if (bytes.size() - at < PeerProtocol.FRAME_HEADER_BYTES) {
                throw new Malformed("a frame header is truncated");
            }
            int length = (int) (bytes.longAt(at) >> Integer.SIZE);
            at += Integer.BYTES;
            if (length < PeerProtocol.FRAME_HEADER_BYTES - Integer.BYTES
                    || length > bytes.size() - at
                    || length > limits.frameBytesMax() - Integer.BYTES) {
                throw new Malformed(
                        "a frame has an invalid length of %s bytes, with %s bytes left in the batch"
                                .formatted(length, bytes.size() - at));
            }
            Frame frame = readFrame(bytes, at, at + length, payloadsLeft);
            frames.add(frame);
            payloadsLeft -= frame.payloads().size();
            at += length;
        }
        return frames;
    }

    private static String describeInvalidHeader(Bytes bytes, ServerId from) {
        if (bytes.size() < PeerProtocol.BATCH_HEADER_BYTES) {
            return "the batch has only " + bytes.size() + " bytes, too few for its header";
        }
        int version = Byte.toUnsignedInt(bytes.at(0));
        return version != PeerProtocol.PROTOCOL_VERSION
                ? "the batch has the unsupported format version " + version
                : "the batch names sender %x, but the stream's hello named %s"
                        .formatted(bytes.longAt(1), from);
    }

    /** Reads the frame whose group is at {@code at}. */
    private static Frame readFrame(Bytes bytes, int at, int end, int payloadsLeft)
            throws Malformed {
        int messageAt = at + Long.BYTES + Integer.BYTES;
        int messageLength = (int) bytes.longAt(messageAt - Long.BYTES);
        if (messageLength < 0 || messageLength > end - messageAt) {
            throw new Malformed("a message has an invalid length of " + messageLength + " bytes");
        }
        int payloadsAt = messageAt + messageLength;
        // Each payload takes at least one byte, which bounds how many a message may declare.
        int payloadsMax = Math.min(payloadsLeft, end - payloadsAt);
        Message message = Codec.decodeMessage(bytes.slice(messageAt, payloadsAt), payloadsMax);
        Sizes sizes = message.sizes();
        int rest = end - payloadsAt;
        if (sizes.total() + (long) sizes.count() * PeerProtocol.PAYLOAD_HEADER_BYTES != rest) {
            throw new Malformed(
                    "a message declares %s payloads of %s bytes, but its frame has %s bytes left"
                            .formatted(sizes.count(), sizes.total(), rest));
        }
        List<Payload> payloads = rest == 0 ? List.of() : readPayloads(bytes, payloadsAt, sizes);
        return new Frame(bytes.longAt(at), message, payloads);
    }

    private static List<Payload> readPayloads(Bytes bytes, int from, Sizes sizes) throws Malformed {
        List<Payload> payloads = new ArrayList<>(sizes.count());
        for (int i = 0, at = from; i < sizes.count(); i++) {
            int code = Byte.toUnsignedInt(bytes.at(at++));
            if (code < 1 || code > KINDS.length) {
                throw new Malformed("payload kind " + code + " is unknown");
            }
            payloads.add(new Payload(KINDS[code - 1], bytes.slice(at, at + sizes.at(i))));
            at += sizes.at(i);
        }
        return payloads;
    }
}
