package io.jangada.frontend.admission;

/**
 * An adaptive limit on the number of calls in flight, driven by event loop lag. While the event
 * loops run their tasks on time, no call has to be rejected, however many await their responses.
 * When the loops lag, calls queue unseen in the socket buffers. The limit then falls until the
 * loops have enough spare time to reject the excess at once.
 *
 * <p>A single late sample is usually a garbage collection or a pause of the host, and changes
 * little. Only sustained lag lowers the limit far enough to reject calls.
 */
final class ConcurrencyLimit {
    /** A lower limit would prevent batching. */
    static final int MIN = 32;

    static final int MAX = 1 << 14;

    /** A lag above this lowers the limit. */
    static final long LAG_THRESHOLD_NANOS = 150_000_000;

    private int limit = MAX;

    /**
     * Takes one sample and returns the new limit.
     *
     * @param lagNanos the largest event loop lag since the previous sample
     * @param inFlight the calls that were admitted and have not ended
     */
    int update(long lagNanos, int inFlight) {
        if (lagNanos > LAG_THRESHOLD_NANOS) {
            double factor =
                    lagNanos > 4 * LAG_THRESHOLD_NANOS
                            ? 0.25
                            : lagNanos > 2 * LAG_THRESHOLD_NANOS ? 0.5 : 0.7;
            limit = Math.max(MIN, (int) (limit * factor));
        } else if (inFlight >= limit / 2) {
            limit = Math.min(MAX, limit + Math.max(MIN / 4, limit / 10));
        } else {
            limit = Math.min(MAX, 2 * limit);
        }
        return limit;
    }
}
