package io.jangada.node.internal.snapshot;

import io.jangada.node.internal.protocol.ExportStatus;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.wire.RepairMessage.SnapshotResponse;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

/**
 * What depends on the kind of state machine on the Raft thread, chosen once at the start. The
 * defaults describe a member whose snapshot file holds its whole state.
 */
public sealed interface SnapshotStrategy permits FullSnapshotStrategy, CheckpointStrategy {
    /** Works towards the snapshots that peers or a rebase wait for. */
    void tick(long now);

    /** Whether {@link #tick} has work even when all reachable followers have caught up. */
    default boolean isBusy() {
        return false;
    }

    /**
     * Responds to a peer that needs a snapshot that includes the applied index {@code minIndex}.
     */
    SnapshotResponse offerForRepair(ServerId peer, long minIndex, long now);

    /** Returns the offer to send in place of the core's, or null to send none yet. */
    default Message.@Nullable InstallSnapshot toOffer(
            ServerId to, Message.InstallSnapshot offer, long now) {
        return offer;
    }

    /** Lowers a compaction index so that the log keeps what running transfers need. */
    default long limitCompaction(long upTo) {
        return upTo;
    }

    ExportStatus exportStatus(long now);

    /** Tells the protocol at startup what the state machine has stored. */
    default void start() {}

    default void onChunkRequest(ServerId from, Message.FetchSnapshot request, long now) {}

    default void onDurableEvent(DriverInbox.DurableEvent event, long now) {}

    default void onExportFailed(DriverInbox.SnapshotFailed failed, long now) {}
}
