package io.jangada.node.internal.budget;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the ticks and heartbeats of a host, by slowing the timers of its members as more of them
 * are awake, and as they wait longer for their turns. At full pace, a few hundred would delay each
 * other's heartbeats into elections, which keep all of them awake. Thread-safe.
 */
public final class TimerLoad {
    /** The timers of a host cost about as much as those of this many members at full pace. */
    public static final int MEMBERS_AT_FULL_PACE = 20;

    /**
     * Members take turns, so with more of them waiting, all their proposals would time out
     * together.
     */
    public static final int WAITING_MEMBERS_MAX = 1024;

    private static final int SLOWDOWN_MAX = 128;

    /** A member without a leader sends no heartbeats, and its clients wait for its election. */
    private static final int LEADERLESS_SPEEDUP = 8;

    /** An election takes about ten turns in a row, and should fit into half of its timeout. */
    private static final int WAITS_PER_TIMEOUT = 20;

    /** A commit takes about this many turns in a row, on the Raft and log threads of two hosts. */
    private static final int WAITS_PER_COMMIT = 8;

    /** A shorter wait is the latency of a wake-up, and no queue. */
    private static final long CONTENDED_WAIT_NANOS = 500_000;

    private static final double WAIT_HALF_LIFE_NANOS = 1e9;

    private final AtomicInteger awake = new AtomicInteger();
    private final AtomicInteger leaderless = new AtomicInteger();

    private volatile boolean overloaded;

    // The longest recent wait, which decays. Only the Raft thread writes both.
    private volatile long waitNanos;
    private long observedAtNanos;

    /** Notes how long a driver has waited for the turn that it gets now. */
    public void observeWait(long nanos, long nowNanos) {
        double decayed =
                waitNanos * Math.pow(0.5, (nowNanos - observedAtNanos) / WAIT_HALF_LIFE_NANOS);
        observedAtNanos = nowNanos;
        waitNanos = Math.max(nanos, (long) decayed);
    }

    /**
     * Counts members that have woken, or with a negative number, that have gone quiet or stopped.
     */
    public void addAwake(int members) {
        awake.addAndGet(members);
    }

    /**
     * Counts members that have lost their leader, or with a negative number, found one or stopped.
     */
    void addLeaderless(int members) {
        leaderless.addAndGet(members);
    }

    /** Returns by which factor a member slows its timers; 1 for full pace. */
    public int slowdown(boolean hasLeader, long electionTimeoutNanos) {
        int byCount =
                (hasLeader ? awake.get() : leaderless.get() / LEADERLESS_SPEEDUP)
                        / MEMBERS_AT_FULL_PACE;
        long byWait = waitNanos * WAITS_PER_TIMEOUT / electionTimeoutNanos;
        return Math.clamp(Math.max(byCount, byWait), 1, SLOWDOWN_MAX);
    }

    /**
     * Returns how long a commit may wait for turns, or 0 if the members do not contend for them.
     */
    public long commitWaitNanos() {
        long nanos = waitNanos;
        return nanos < CONTENDED_WAIT_NANOS || awake.get() < 2 ? 0 : nanos * WAITS_PER_COMMIT;
    }

    /** Notes how many drivers wait for a turn. */
    public void observeQueue(int members) {
        boolean full = members > WAITING_MEMBERS_MAX;
        if (full != overloaded) {
            overloaded = full;
        }
    }

    /** Whether the host should first finish the proposals that it has. */
    public boolean isOverloaded() {
        return overloaded;
    }
}
