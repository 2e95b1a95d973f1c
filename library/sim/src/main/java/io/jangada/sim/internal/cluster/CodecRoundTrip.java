package io.jangada.sim.internal.cluster;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;
import io.jangada.raft.internal.Codec;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.InvariantOracle;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Serialises the frames between members, in half of the seeds. It encodes and decodes each message
 * with the product's codec, followed by its payloads as in a real transport. The frame that arrives
 * shares no memory with the one sent, and must be equal to it (wire check WC1).
 */
final class CodecRoundTrip {
    private final boolean enabled;
    private final InvariantOracle oracle;

    CodecRoundTrip(long seed, InvariantOracle oracle) {
        this.enabled = KeyedRandom.of(seed, "wire", 0).happens(0.5);
        this.oracle = oracle;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Returns the frame that arrives when {@code frame} is sent. */
    Frame transmit(Frame frame) {
        if (!enabled) {
            return frame;
        }
        try {
            Frame received = decode(frame.group(), encode(frame));
            if (received.equals(frame)) {
                return received;
            }
            oracle.report("WC1", "%s was sent, but %s arrived".formatted(frame, received));
        } catch (Malformed malformed) {
            oracle.report(
                    "WC1",
                    "%s was sent, but could not be decoded: %s"
                            .formatted(frame, malformed.getMessage()));
        }
        return frame;
    }

    private static Bytes encode(Frame frame) {
        Bytes message = Codec.encode(frame.message());
        int bytes = 4 + message.size();
        for (Payload payload : frame.payloads()) {
            bytes += 1 + payload.size();
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).putInt(message.size());
        message.writeTo(out);
        for (Payload payload : frame.payloads()) {
            out.put((byte) payload.kind().code());
            payload.bytes().writeTo(out);
        }
        return Bytes.copyOf(out.flip());
    }

    private static Frame decode(long group, Bytes bytes) throws Malformed {
        ByteBuffer in = bytes.buffer();
        int end = 4 + in.getInt();
        Message message = Codec.decodeMessage(bytes.slice(4, end), bytes.size() - end);
        Sizes sizes = message.sizes();
        List<Payload> payloads = new ArrayList<>(sizes.count());
        int at = end;
        for (int i = 0; i < sizes.count(); i++) {
            int next = at + 1 + sizes.at(i);
            if (next > bytes.size()) {
                throw new Malformed("its payloads end too early");
            }
            payloads.add(new Payload(kind(bytes.at(at)), bytes.slice(at + 1, next)));
            at = next;
        }
        if (at != bytes.size()) {
            throw new Malformed("extra bytes follow its payloads");
        }
        return new Frame(group, message, payloads);
    }

    private static Payload.Kind kind(byte code) throws Malformed {
        for (Payload.Kind kind : Payload.Kind.values()) {
            if (kind.code() == code) {
                return kind;
            }
        }
        throw new Malformed("payload kind " + code + " is unknown");
    }
}
