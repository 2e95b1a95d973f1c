package io.jangada.sim.check;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the messages of a repair with the simulator's own code, not the product's.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class RepairFrames {
    private static final byte ENTRY_RESPONSE = 2;
    private static final byte SNAPSHOT_REQUEST = 3;
    private static final byte SNAPSHOT_RESPONSE = 4;
    private static final byte TURN_RESPONSE = 17;

    /** An entry that a member sends as an intact copy. */
    record Copy(long index, long term, Payload payload) {}

    private RepairFrames() {}

    /** A repair message travels as a chunk of the snapshot at index 0, which cannot exist. */
    public static boolean isRepair(Frame frame) {
        return frame.message() instanceof Message.SnapshotChunk chunk
                && chunk.lastIncludedIndex() == 0
                && !isProgress(frame)
                && frame.payloads().size() == 1;
    }

    /**
     * A response about a follower's applied index also has index 0, but names the leader's term.
     */
    public static boolean isProgress(Frame frame) {
        return frame.message() instanceof Message.SnapshotChunk chunk
                && chunk.lastIncludedIndex() == 0
                && chunk.lastIncludedTerm() > 0;
    }

    /** Whether the sender asks for a snapshot to repair its state. */
    public static boolean isSnapshotRequest(Frame frame) {
        return hasType(frame, SNAPSHOT_REQUEST);
    }

    /** Whether the sender has a snapshot ready for the receiver's repair. */
    public static boolean isSnapshotOffer(Frame frame) {
        return hasType(frame, SNAPSHOT_RESPONSE) && frame.payloads().getFirst().size() > 2;
    }

    /** Whether the sender gives the receiver its turn to replace a damaged state. */
    public static boolean isTurnGrant(Frame frame) {
        return hasType(frame, TURN_RESPONSE) && frame.payloads().getFirst().bytes().at(1) == 1;
    }

    private static boolean hasType(Frame frame, byte type) {
        return isRepair(frame) && frame.payloads().getFirst().bytes().at(0) == type;
    }

    private static Payload.Kind kindOf(int code) {
        return Stream.of(Payload.Kind.values())
                .filter(kind -> kind.code() == code)
                .findFirst()
                .orElseThrow();
    }

    static List<Copy> copies(Frame frame) {
        if (!hasType(frame, ENTRY_RESPONSE)) {
            return List.of();
        }
        ByteBuffer from = frame.payloads().getFirst().bytes().buffer().slice().position(1);
        long first = from.getLong();
        long term = from.getLong();
        from.get(); // The availability. Only an intact copy has payloads.
        List<Copy> copies = new ArrayList<>();
        while (from.hasRemaining()) {
            Payload.Kind kind = kindOf(from.get());
            byte[] bytes = new byte[from.getInt()];
            from.get(bytes);
            copies.add(
                    new Copy(first + copies.size(), term, new Payload(kind, Bytes.owned(bytes))));
        }
        return copies;
    }
}
