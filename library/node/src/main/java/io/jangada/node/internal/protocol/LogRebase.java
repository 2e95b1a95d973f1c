package io.jangada.node.internal.protocol;

import io.jangada.node.internal.lineage.ForkTerms;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Decides at a start whether the log of a sole member has to begin anew at a later index.
 *
 * <p>A durable state machine may hold entries that the log lacks. Peers commit them again, but a
 * sole member would give their indexes to new commands, which the machine would skip. Such a member
 * replaces its log with a checkpoint after both, before it campaigns. Members that join later then
 * get the machine's state as a snapshot, since no log leads to it.
 *
 * <p>A member that was forced in a term of {@link ForkTerms} does the same to pass the indexes that
 * the lost members have handed out. It first applies its whole log.
 */
final class LogRebase {
    private final ProtocolState state;
    private final Raft raft;

    /** See {@link SoleVoterRule#endsWithForcedConfiguration}. */
    private boolean forced;

    /** The index of the checkpoint that has yet to replace the log, or 0. */
    private long checkpointIndex;

    /** The entry up to which the member applies its log before it captures the checkpoint, or 0. */
    private long replayIndex;

    LogRebase(ProtocolState state, boolean forced) {
        this.state = state;
        this.raft = state.raft;
        this.forced = forced;
    }

    void onStarted() {
        long last = raft.status().lastLogIndex();
        if (forced && isSole() && !state.isPrefixLost() && !state.isBlocked()) {
            long start = ForkTerms.startIndex(raft.term(last));
            if (start > last) {
                checkpointIndex = start;
                replayIndex = last;
            }
        }
    }

    /** The log of a member that may not vote can end in an outdated configuration. */
    private boolean isSole() {
        return state.mayVote()
                && List.copyOf(raft.members().all()).equals(List.of(raft.status().self()));
    }

    /** The machine has stored the entry with this index and term. */
    void onMachineOpened(long index, long term) {
        Status status = raft.status();
        long last = status.lastLogIndex();
        if (!isSole() || state.isPrefixLost() || index <= status.snapshotIndex()) {
            return;
        }
        // No machine has applied a forced configuration yet, even if index and term are the same.
        long lastApplicable = forced ? last - 1 : last;
        if (index <= lastApplicable && raft.term(index) == term) {
            return;
        }
        boolean truncated = index > last && term >= raft.term(last) && term <= status.currentTerm();
        if (!truncated && !forced) {
            long nearest = Math.min(last, index);
            String evidence =
                    "entry %d of the only member's log has term %d"
                            .formatted(nearest, raft.term(nearest));
            state.emit(new ProtocolOutput.MachineMismatched(index, term, evidence));
            return;
        }
        checkpointIndex = Math.max(checkpointIndex, Math.max(last, index) + 1);
        replayIndex = 0;
        state.warn(
                "the state machine has entries up to index %d that the log lacks; the member keeps them, continues after index %d, and ends all client sessions"
                        .formatted(index, checkpointIndex));
    }

    /** All entries of a forced member count as committed. */
    void replayLog() {
        if (isPending() && replayIndex > raft.status().commitIndex()) {
            state.restoreCommitIndex(replayIndex);
        }
    }

    boolean isDue() {
        return isPending() && state.facts.appliedIndex() >= replayIndex;
    }

    void onUnsupported() {
        checkpointIndex = 0;
        state.warn(
                "the state machine takes no snapshots, so the forced cluster cannot skip the"
                        + " indexes of lost entries");
    }

    boolean isPending() {
        return checkpointIndex > 0;
    }

    /** The term and the members cannot change meanwhile, since messages and timers are held. */
    @Nullable Snapshot checkpoint() {
        return isPending()
                ? new Snapshot(checkpointIndex, raft.status().currentTerm(), raft.members())
                : null;
    }

    void onCheckpointWritten() {
        Snapshot checkpoint = checkpoint();
        if (checkpoint != null) {
            checkpointIndex = 0;
            state.step(new Input.SnapshotReceived(checkpoint));
        }
    }
}
