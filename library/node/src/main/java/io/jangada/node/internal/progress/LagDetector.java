package io.jangada.node.internal.progress;

import io.jangada.raft.Standing;
import io.jangada.raft.Status;

/**
 * Detects that this follower lags too far to serve clients, so that it can reject requests that
 * another member could serve at once.
 *
 * <p>The follower lags if either of two conditions has lasted for an election timeout. It has not
 * applied what the leader had committed, whether because of its disk, the network or the state
 * machine, and another member has got further. Or its current term is not durable, in which case it
 * can neither respond to the leader nor request a read index.
 *
 * <p>A burst of large commands can take a healthy follower that long, and would be as slow on any
 * other member. During a burst the follower therefore has {@value #BURST_TIMEOUTS} timeouts, as
 * long as it makes progress and lacks few entries.
 *
 * <p>A leader never lags, because the others wait for it. Nor does a member that knows no leader,
 * because no other member could serve the request either. The driver updates this class; any thread
 * may query it.
 */
public final class LagDetector {
    /** This many bytes of commands within one election timeout are a burst. */
    private static final long BURST_BYTES = 512 << 10;

    private static final int BURST_TIMEOUTS = 5;

    /** A follower that applies nothing for this many timeouts is stuck, even in a burst. */
    private static final int STALL_TIMEOUTS = 3;

    /** A follower that lacks more committed entries is far behind, even in a burst. */
    private static final long BURST_ENTRIES_MAX = 1024;

    private final long timeoutNanos;

    /** The highest commit index that any leader has announced. */
    private long leaderCommitIndex;

    /**
     * The leader's commit index when this member was last caught up; the next field has the time.
     */
    private long awaitedIndex;

    private long caughtUpAtNanos;
    private long appliedIndex;
    private long progressAtNanos;

    private long trafficBytes;
    private long trafficSinceNanos;
    private long burstEndsAtNanos = Long.MIN_VALUE;

    /** Set from a lag until the follower catches up in time. No burst excuses it meanwhile. */
    private boolean recovering;

    private volatile boolean lagging;

    public LagDetector(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Records a commit index. It is valid whichever leader sent it, even a deposed one. */
    public void observeLeaderCommit(long commitIndex) {
        leaderCommitIndex = Math.max(leaderCommitIndex, commitIndex);
    }

    /** Records commands that this member forwards to the leader or receives from it. */
    public void observeTraffic(long now, long commandBytes) {
        if (trafficBytes == 0 || now - trafficSinceNanos >= timeoutNanos) {
            trafficSinceNanos = now;
            trafficBytes = 0;
        }
        trafficBytes += commandBytes;
        if (trafficBytes >= BURST_BYTES) {
            trafficBytes = 0;
            burstEndsAtNanos = now + BURST_TIMEOUTS * timeoutNanos;
        }
    }

    /**
     * Called at every tick. Returns whether this member lags.
     *
     * @param othersAhead whether another member may have applied more
     */
    public boolean update(long now, Status status, long durableTerm, boolean othersAhead) {
        boolean termDurable = durableTerm == status.currentTerm();
        boolean caughtUp = status.lastApplied() >= awaitedIndex && termDurable;
        boolean follows = status.role() == Standing.FOLLOWER && status.leader() != null;
        if (caughtUp || !follows) {
            awaitedIndex = leaderCommitIndex;
            caughtUpAtNanos = now;
            progressAtNanos = now;
            recovering = lagging;
        } else if (status.lastApplied() > appliedIndex) {
            progressAtNanos = now;
        }
        appliedIndex = status.lastApplied();
        int timeouts = termDurable && isWorkingThroughBurst(now) ? BURST_TIMEOUTS : 1;
        lagging = now - caughtUpAtNanos >= timeouts * timeoutNanos && (othersAhead || !termDurable);
        recovering |= lagging;
        return lagging;
    }

    private boolean isWorkingThroughBurst(long now) {
        return !recovering
                && caughtUpAtNanos < burstEndsAtNanos
                && now - progressAtNanos < STALL_TIMEOUTS * timeoutNanos
                && leaderCommitIndex - appliedIndex <= BURST_ENTRIES_MAX;
    }

    /** The result of the last tick. */
    public boolean isLagging() {
        return lagging;
    }
}
