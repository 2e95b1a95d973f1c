package io.jangada.node.internal.progress;

/**
 * Judges the progress of this member's state machine. It is <em>behind</em> if it takes an election
 * timeout for the entries that are ready for it, or for one turn of the apply thread. It is
 * <em>stuck</em> if it has work and completes none for {@value #STUCK_TIMEOUTS} election timeouts.
 * The cause does not matter: a command, a query, a snapshot, or the wait for a repair.
 */
public final class ApplyMonitor {
    /** Is told of a stuck state machine, on the Raft thread. It must not block. */
    public interface Listener {
        /** Called when the stall is found, and again whenever its duration has doubled. */
        default void stuck(long appliedIndex, long stalledNanos) {}

        /** Called when a stall ends that was reported. */
        default void resumed(long stalledNanos) {}
    }

    static final int STUCK_TIMEOUTS = 5;

    private final long timeoutNanos;
    private volatile Listener listener = new Listener() {};

    /** Owned by the apply thread. */
    private long turns;

    /** The number of the turn that the apply thread is in, or 0 between turns. */
    private volatile long runningTurn;

    private long lastTickNanos;
    private long observedTurn;
    private long turnNanos;
    private long observedIndex;
    private long waitingNanos;
    private long reportedNanos;

    /** A round ends when this index is applied, like a learner's round (Raft thesis §4.2.1). */
    private long roundIndex;

    private long roundNanos;
    private boolean lastRoundSlow;
    private volatile boolean stuck;

    public ApplyMonitor(long electionTimeoutNanos, long now) {
        this.timeoutNanos = electionTimeoutNanos;
        this.lastTickNanos = now;
    }

    /** Any thread. */
    public void setListener(Listener next) {
        listener = next;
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
    public void update(long now, long readyIndex, long appliedIndex, boolean isLeader) {
        // A pause of the whole process is no fault of the state machine.
        long elapsed = Math.min(now - lastTickNanos, timeoutNanos / 2);
        lastTickNanos = now;
        long stalledBefore = stalledNanos();
        long turn = runningTurn;
        boolean pending = appliedIndex < readyIndex;
        turnNanos = turn != 0 && turn == observedTurn ? turnNanos + elapsed : 0;
        waitingNanos = pending && appliedIndex == observedIndex ? waitingNanos + elapsed : 0;
        observedTurn = turn;
        observedIndex = appliedIndex;
        roundNanos += elapsed;
        if (appliedIndex >= roundIndex) {
            lastRoundSlow = pending && roundNanos >= timeoutNanos;
            roundIndex = readyIndex;
            roundNanos = 0;
        }
        stuck = stalledNanos() >= STUCK_TIMEOUTS * timeoutNanos;
        report(stalledBefore, isLeader);
    }

    private void report(long stalledBefore, boolean isLeader) {
        // A follower that restores a large snapshot, chunk by chunk, is no cause for a warning.
        long stalled = isLeader ? stalledNanos() : turnNanos;
        if (stalled >= Math.max(STUCK_TIMEOUTS * timeoutNanos, 2 * reportedNanos)) {
            reportedNanos = stalled;
            listener.stuck(observedIndex, stalled);
        } else if (reportedNanos > 0 && !isStuck()) {
            reportedNanos = 0;
            listener.resumed(stalledBefore);
        }
    }

    private long stalledNanos() {
        return Math.max(turnNanos, waitingNanos);
    }

    /** Whether entries are ready, and none was applied for an election timeout. */
    public boolean isBacklogStalled() {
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
