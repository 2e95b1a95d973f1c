package io.jangada.node.internal.progress;

import io.jangada.node.Readiness;

import org.jspecify.annotations.Nullable;

/**
 * Judges the progress of this member's state machine. It is <em>behind</em> if it takes an election
 * timeout for the entries that are ready for it, or for one turn of the apply thread. It is
 * <em>stuck</em> if it has work and completes none for {@value #STUCK_TIMEOUTS} election timeouts.
 * The cause does not matter: a command, a query, a snapshot, or the wait for a repair.
 */
public final class ApplyStage {
    static final int STUCK_TIMEOUTS = 5;

    private final long timeoutNanos;

    /** Owned by the apply thread. */
    private long turns;

    /** The number of the turn that the apply thread is in, or 0 between turns. */
    private volatile long runningTurn;

    private long observedTurn;
    private long turnNanos;
    private long observedIndex;
    private long waitingNanos;

    /** A round ends when this index is applied, like a learner's round (Raft thesis §4.2.1). */
    private long roundIndex;

    private long roundNanos;
    private boolean lastRoundSlow;
    private volatile boolean stuck;

    ApplyStage(long electionTimeoutNanos) {
        this.timeoutNanos = electionTimeoutNanos;
    }

    /** Apply thread. */
    public void onTurnStarted() {
        runningTurn = ++turns;
    }

    /** Apply thread. */
    public void onTurnEnded() {
        runningTurn = 0;
    }

    /**
     * Called at every tick.
     *
     * @param readyIndex the last index that is both committed and durable here
     */
    void update(long elapsedNanos, long readyIndex, long appliedIndex) {
        long turn = runningTurn;
        boolean pending = appliedIndex < readyIndex;
        turnNanos = turn != 0 && turn == observedTurn ? turnNanos + elapsedNanos : 0;
        waitingNanos = pending && appliedIndex == observedIndex ? waitingNanos + elapsedNanos : 0;
        observedTurn = turn;
        observedIndex = appliedIndex;
        roundNanos += elapsedNanos;
        if (appliedIndex >= roundIndex) {
            lastRoundSlow = pending && roundNanos >= timeoutNanos;
            roundIndex = readyIndex;
            roundNanos = 0;
        }
        stuck = stalledNanos() >= STUCK_TIMEOUTS * timeoutNanos;
    }

    @Nullable Stall stall(boolean diskFull) {
        String cause = diskFull ? "the disk is full, so " : "";
        return stuck
                ? new Stall(
                        Readiness.Stage.APPLY,
                        stalledNanos(),
                        cause
                                + "the state machine is stuck after index %d, and has finished nothing"
                                        .formatted(observedIndex))
                : null;
    }

    /**
     * Whether the apply thread is stuck inside one call, and does not merely wait for its input.
     */
    boolean isTurnStuck() {
        return turnNanos >= STUCK_TIMEOUTS * timeoutNanos;
    }

    private long stalledNanos() {
        return Math.max(turnNanos, waitingNanos);
    }

    /** Whether entries are ready, and none was applied for an election timeout. */
    boolean isBacklogStalled() {
        return waitingNanos >= timeoutNanos;
    }

    public boolean isBehind() {
        return lastRoundSlow || Math.max(roundNanos, turnNanos) >= timeoutNanos;
    }

    /** The result of the last tick. Any thread. */
    public boolean isStuck() {
        return stuck;
    }
}
