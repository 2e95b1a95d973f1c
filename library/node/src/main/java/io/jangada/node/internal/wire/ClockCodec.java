package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/** Carries the messages about clocks like a progress report: as a chunk for index 0. */
final class ClockCodec {
    // These share their range with the types of the repair, progress and quiescence messages.
    static final byte REQUEST = 36;
    static final byte RESPONSE = 37;

    private static final int BYTES = 1 + Long.BYTES;

    private ClockCodec() {}

    static Frame encode(long group, byte type, long term, long round, long millis) {
        byte[] body = ByteBuffer.allocate(BYTES).put(type).putLong(millis).array();
        return new Frame(
                group,
                new Message.SnapshotChunk(
                        term, PeerCodec.NO_SNAPSHOT, term, round, Sizes.of(BYTES)),
                List.of(new Payload(Payload.Kind.COMMAND, Bytes.owned(body))));
    }

    /** Returns null for any other message. */
    static @Nullable PeerMessage decode(Message carrier, List<Payload> payloads) {
        if (!(carrier instanceof Message.SnapshotChunk chunk)
                || payloads.size() != 1
                || payloads.getFirst().size() != BYTES) {
            return null;
        }
        Bytes body = payloads.getFirst().bytes();
        return switch (body.at(0)) {
            case REQUEST -> new PeerMessage.ClockRequest(chunk.term(), chunk.offset());
            case RESPONSE ->
                    new PeerMessage.ClockResponse(chunk.term(), chunk.offset(), body.longAt(1));
            default -> null;
        };
    }
}
