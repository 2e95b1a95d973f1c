package io.jangada.node.internal.queue;

/**
 * Limits the number of pending proposals to what can complete within the maximum queueing time at
 * the observed throughput. Admitting more would only make all of them wait longer, until none
 * completes before its caller gives up.
 *
 * <p>If one fsync takes nearly the maximum queueing time, the limit is what completes in two
 * fsyncs: a lower limit would only shrink the batches, each of which takes just as long. While no
 * queue builds up, or while an fsync takes even longer, the capacity is unknown and the limit is
 * raised step by step.
 *
 * <p>The limit falls below one batch only while the state machine is the bottleneck, because small
 * batches lower the throughput of the disk and the network. Owned by the driver.
 */
public final class AdaptiveProposalLimit {
    /** The usual lowest limit, unless that many commands exceed one batch. */
    static final int LIMIT_MIN = 1024;

    /** The lowest limit for commands of any size, and for a state machine of any speed. */
    static final int LIMIT_MIN_FOR_LARGE_COMMANDS = 16;

    /**
     * The state machine is the bottleneck once it has had a backlog for this many times the maximum
     * queueing time. A shorter backlog is a burst, or code that is not compiled yet.
     */
    private static final int BACKLOG_FACTOR = 4;

    private static final int WINDOWS = 8;
    private static final double SMOOTHING_WEIGHT = 0.25;

    private final int limitMax;
    private final long waitMaxNanos;
    private final long batchBytes;
    private final long windowNanos;
    private int limit;
    private double completionsPerNano;
    private long windowStartNanos;
    private long completedAtWindowStart;
    private boolean started;
    private boolean stalled;

    /** One batch of the commands that last queued. */
    private int batchLimit;

    private long commitIndexAtLastTick;
    private long noBacklogAtNanos;
    private boolean applyBound;

    /**
     * @param limitMax the limit while no queue builds up
     * @param waitMaxNanos how long a proposal may queue behind earlier ones
     * @param batchBytes the payload bytes of one AppendEntries message
     */
    public AdaptiveProposalLimit(int limitMax, long waitMaxNanos, long batchBytes) {
        this.limitMax = limitMax;
        this.waitMaxNanos = waitMaxNanos;
        this.batchBytes = batchBytes;
        this.windowNanos = waitMaxNanos / WINDOWS;
        this.limit = limitMax;
    }

    /** Records the state machine's progress. Called at every tick, before the update. */
    public void observeApplier(long now, long commitIndex, long lastApplied) {
        if (lastApplied >= commitIndexAtLastTick) {
            noBacklogAtNanos = now;
        }
        commitIndexAtLastTick = commitIndex;
        applyBound = now - noBacklogAtNanos >= BACKLOG_FACTOR * waitMaxNanos;
    }

    /**
     * Recomputes and returns the limit. Called at every tick.
     *
     * @param completed the number of proposals that have completed since the start
     * @param pending the number of proposals that are pending now
     * @param bytes the total size of their commands
     */
    int update(long now, long completed, int pending, long bytes) {
        if (!started) {
            startWindow(now, completed);
            started = true;
        }
        long elapsedNanos = now - windowStartNanos;
        long completedInWindow = completed - completedAtWindowStart;
        if (completedInWindow == 0 && pending == 0) {
            startWindow(now, completed);
        } else if (completedInWindow == 0) {
            // A long stall is a fault or a very slow fsync. Neither says anything about throughput.
            stalled |= elapsedNanos > waitMaxNanos;
        } else if (elapsedNanos >= windowNanos) {
            boolean queueing = pending >= completedInWindow;
            if (queueing && !stalled) {
                double observedRate = (double) completedInWindow / elapsedNanos;
                completionsPerNano =
                        completionsPerNano == 0
                                ? observedRate
                                : completionsPerNano
                                        + SMOOTHING_WEIGHT * (observedRate - completionsPerNano);
                long capacity =
                        (long) (completionsPerNano * Math.max(waitMaxNanos, 2 * elapsedNanos));
                batchLimit = batchLimit(pending, bytes);
                int limitMin = Math.min(batchLimit, LIMIT_MIN_FOR_LARGE_COMMANDS);
                limit = Math.clamp(capacity, limitMin, limitMax);
            } else if (!queueing || !applyBound) {
                limit = (int) Math.min(limitMax, 2L * effectiveLimit());
            }
            startWindow(now, completed);
        }
        return effectiveLimit();
    }

    private int effectiveLimit() {
        return applyBound ? limit : Math.max(limit, batchLimit);
    }

    private int batchLimit(int pending, long bytes) {
        long fit = pending * batchBytes / Math.max(1, bytes);
        return Math.min(limitMax, Math.clamp(fit, LIMIT_MIN_FOR_LARGE_COMMANDS, LIMIT_MIN));
    }

    private void startWindow(long now, long completed) {
        windowStartNanos = now;
        completedAtWindowStart = completed;
        stalled = false;
    }
}
