package io.jangada.node.internal.progress;

import io.jangada.node.Readiness;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

/** Watches a leader's commit index. */
final class CommitStage {
    private final StallLimits limits;
    private long commitIndex;
    private long term;

    /** The last log index when the commit index last moved with work left; 0 without work. */
    private long awaitedIndex;

    private long waitingNanos;
    private long hopelessNanos;

    CommitStage(StallLimits limits) {
        this.limits = limits;
    }

    /** Called at every tick. */
    void update(long elapsedNanos, Protocol protocol) {
        Status status = protocol.core().status();
        boolean hasWork =
                status.role() == Standing.LEADER && status.commitIndex() < status.lastLogIndex();
        boolean moved = status.commitIndex() != commitIndex || status.currentTerm() != term;
        if (!hasWork || moved || awaitedIndex == 0) {
            commitIndex = status.commitIndex();
            term = status.currentTerm();
            awaitedIndex = hasWork ? status.lastLogIndex() : 0;
            waitingNanos = 0;
            hopelessNanos = 0;
            return;
        }
        waitingNanos += elapsedNanos;
        boolean hopeless =
                status.durableIndex() >= awaitedIndex
                        && !protocol.isAnyVoterCatchingUp(awaitedIndex);
        hopelessNanos = hopeless ? hopelessNanos + elapsedNanos : 0;
    }

    /** The wait for the protocol to judge, or null if there is none. */
    ProtocolInput.@Nullable CommitStalled waiting() {
        return waitingNanos == 0
                ? null
                : new ProtocolInput.CommitStalled(awaitedIndex, waitingNanos);
    }

    @Nullable Stall stall() {
        return hopelessNanos < limits.provenNanos()
                ? null
                : new Stall(
                        Readiness.Stage.REPLICATION,
                        waitingNanos,
                        "this leader's followers store no entries, so it has committed nothing");
    }
}
