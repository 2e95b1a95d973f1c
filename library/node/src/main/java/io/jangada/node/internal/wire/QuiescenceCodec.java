package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Carries the messages of quiescence like a progress report: as a chunk for index 0. */
final class QuiescenceCodec {
    // These share their range with the types of the repair and progress messages.
    static final byte QUIESCE = 33;
    static final byte WAKE = 34;

    private QuiescenceCodec() {}

    static Frame encode(long group, byte type, long term, long index) {
        return new Frame(
                group,
                new Message.SnapshotChunk(term, PeerCodec.NO_SNAPSHOT, term, index, Sizes.of(1)),
                List.of(new Payload(Payload.Kind.COMMAND, Bytes.owned(new byte[] {type}))));
    }

    /** Returns null for any other message. */
    static @Nullable PeerMessage decode(Message carrier, List<Payload> payloads) {
        if (!(carrier instanceof Message.SnapshotChunk chunk)
                || payloads.size() != 1
                || payloads.getFirst().size() != 1) {
            return null;
        }
        return switch (payloads.getFirst().bytes().buffer().get()) {
            case QUIESCE -> new PeerMessage.Quiesce(chunk.term(), chunk.offset());
            case WAKE -> new PeerMessage.Wake(chunk.term());
            default -> null;
        };
    }
}
