package io.jangada.node.internal.progress;

import io.jangada.node.Readiness;
import io.jangada.node.Transport;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

/**
 * Watches the entries that come from the leader. Heartbeats use another connection, and never name
 * an entry that the follower lacks, so without this it could stay behind unawares.
 */
final class ReceiveStage {
    private final StallLimits limits;
    private final long timeoutNanos;
    private long lastLogIndex;
    private long commitIndex;
    private long receivedChunks;

    /** For how long nothing has arrived, and the member has had nothing to store. */
    private long idleNanos;

    /** For how much of that time the member has known that it lacks committed entries. */
    private long starvedNanos;

    ReceiveStage(StallLimits limits, long electionTimeoutNanos) {
        this.limits = limits;
        this.timeoutNanos = electionTimeoutNanos;
    }

    /**
     * Called at every tick.
     *
     * @param leaderCommit the commit index that the current leader has reported, or 0
     * @param chunks see {@link Transport#receivedChunks}
     * @param storing whether the member has anything to write, download or repair
     */
    void update(long elapsedNanos, Status status, long leaderCommit, long chunks, boolean storing) {
        boolean idle =
                !storing
                        && status.lastLogIndex() == lastLogIndex
                        && status.commitIndex() == commitIndex
                        && chunks == receivedChunks;
        lastLogIndex = status.lastLogIndex();
        commitIndex = status.commitIndex();
        receivedChunks = chunks;
        idleNanos = idle ? idleNanos + elapsedNanos : 0;
        starvedNanos = idle && leaderCommit > commitIndex ? starvedNanos + elapsedNanos : 0;
    }

    boolean isIdle() {
        return idleNanos >= timeoutNanos;
    }

    @Nullable Stall stall() {
        return starvedNanos < limits.provenNanos()
                ? null
                : new Stall(
                        Readiness.Stage.REPLICATION,
                        starvedNanos,
                        "the leader sends heartbeats, but none of its committed entries has"
                                + " arrived");
    }
}
