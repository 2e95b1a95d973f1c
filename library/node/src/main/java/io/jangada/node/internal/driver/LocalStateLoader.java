package io.jangada.node.internal.driver;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Readiness;
import io.jangada.node.Readiness.Cause;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

/**
 * Brings a member that has restarted without a quorum back to the state that it had before, on
 * request. Its snapshot or durable state machine may lack most of the log, so it applies the log up
 * to the {@link CommitHint}. The driver calls {@link #update} and {@link
 * #restoreCommitIfRequested}; any thread may call the rest.
 */
public final class LocalStateLoader {
    private static final long UNDECIDED = Long.MAX_VALUE;
    private static final long IMPOSSIBLE = -1;

    private final Applier<?> applier;

    /** {@link LogPosition#START} if there is none. */
    private LogPosition hint = LogPosition.START;

    private volatile boolean requested;
    private volatile long targetIndex = UNDECIDED;
    private volatile LogPosition committed = LogPosition.START;
    private volatile long removalIndex;
    private volatile @Nullable Runnable onCommit;

    public LocalStateLoader(Applier<?> applier) {
        this.applier = applier;
    }

    /** Takes a committed entry up to which to load, unless a later one is known. */
    void setHint(LogPosition position) {
        hint = position.index() > hint.index() ? position : hint;
    }

    /** The last entry that is both committed and durable here: the hint for the next start. */
    public LogPosition committed() {
        return committed;
    }

    /** The last applied removal of a member up to {@link #committed}, or 0. */
    long removalIndex() {
        return removalIndex;
    }

    public void wakeOnCommit(@Nullable Runnable wake) {
        onCommit = wake;
    }

    /** Called after each turn. */
    public void update(Raft raft) {
        Status status = raft.status();
        long index = Math.min(status.commitIndex(), status.durableIndex());
        // After a restart in an older term, the hint would make a deposed leader look like a loss.
        boolean termDurable = raft.durableTerm() == status.currentTerm();
        if (index > committed.index() && index >= status.snapshotIndex() && termDurable) {
            committed = new LogPosition(index, raft.term(index));
            wakeHintWriter();
        }
        long removal = applier.state().lastRemovalIndex();
        if (removal > removalIndex && removal <= committed.index()) {
            removalIndex = removal;
            wakeHintWriter();
        }
    }

    private void wakeHintWriter() {
        Runnable wake = onCommit;
        if (wake != null) {
            wake.run();
        }
    }

    void restoreCommitIfRequested(ProtocolRunner runner) {
        Raft raft = runner.protocol().core();
        Status status = raft.status();
        if (requested && status.leader() == null) {
            requested = false;
            long target = findTarget(raft, status);
            if (target > status.commitIndex()) {
                runner.step(new ProtocolInput.CommitRestored(target));
            }
            targetIndex = raft.status().commitIndex() >= target ? target : IMPOSSIBLE;
        }
    }

    private long findTarget(Raft raft, Status status) {
        Position machine = applier.stored();
        if (!contains(raft, status, machine.index(), machine.term())) {
            return IMPOSSIBLE;
        }
        long stored = Math.max(status.snapshotIndex(), machine.index());
        long target = Math.max(status.commitIndex(), stored);
        if (hint.index() > 0 && contains(raft, status, hint.index(), hint.term())) {
            return Math.max(target, hint.index());
        }
        // Without a hint, only a state with the whole log is known not to be half loaded. Entries
        // that a leader has committed since the start may be the beginning of a catch-up.
        return stored > 0 && stored == status.lastLogIndex() ? stored : IMPOSSIBLE;
    }

    /** An equal term proves that all earlier entries are equal too (Raft thesis §3.5). */
    private static boolean contains(Raft raft, Status status, long index, long term) {
        return index <= status.snapshotIndex()
                || (index <= status.lastLogIndex() && raft.term(index) == term);
    }

    /** Starts the loading unless it is under way, and returns its state. */
    public Readiness load() {
        long target = targetIndex;
        long applied = applier.lastApplied();
        if (target == UNDECIDED || target == IMPOSSIBLE) {
            requested = true; // A repair may have made it possible.
        }
        if (target == IMPOSSIBLE) {
            return Readiness.notReady(
                    Cause.UNVERIFIED,
                    "this member cannot tell from its own data directory which entries are"
                            + " committed, so its state may be empty or incomplete");
        }
        return applied >= target
                ? Readiness.READY
                : Readiness.notReady(
                        Cause.CATCHING_UP, "applied its own log up to entry " + applied);
    }
}
