package io.jangada.frontend.admission;

/**
 * Chooses from the lag of the event loops how long writes may wait for the batch in flight. A batch
 * costs every member its messages and its fsync, however small it is. A member that is short of CPU
 * thus answers sooner with fewer batches, whereas any other would only wait. One thread updates it,
 * and any may read it.
 */
final class WriteLinger {
    /** Loops with CPU to spare stay below this lag. */
    static final long LAG_NANOS_MIN = 2_000_000;

    static final long NANOS_MAX = 10_000_000;

    private long previousLagNanos;
    private volatile long nanos;

    /** Takes one sample. A single late one is usually a garbage collection, and does not count. */
    void update(long lagNanos) {
        long sustainedNanos = Math.min(previousLagNanos, lagNanos);
        previousLagNanos = lagNanos;
        nanos = sustainedNanos < LAG_NANOS_MIN ? 0 : Math.min(2 * sustainedNanos, NANOS_MAX);
    }

    long nanos() {
        return nanos;
    }
}
