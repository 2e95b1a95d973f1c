package io.jangada.node.internal.snapshot;

/**
 * A token bucket that admits a fixed amount per second, with bursts of about a tenth of that. The
 * amount may be bytes or nanoseconds of work. Times are nanoseconds of one monotonic clock.
 */
final class RateLimiter {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double BURST_SECONDS = 0.1;

    private final double perSecond;
    private double tokens;
    private long refilledAtNanos;
    private boolean started;

    RateLimiter(long perSecond) {
        this.perSecond = (double) perSecond;
        this.tokens = perSecond * BURST_SECONDS;
    }

    /**
     * Refills the bucket and returns whether any tokens are left. One operation may overdraw it.
     */
    boolean refillAndCheck(long now) {
        if (!started) {
            started = true;
            refilledAtNanos = now;
        }
        double refill = (now - refilledAtNanos) / NANOS_PER_SECOND * perSecond;
        tokens = Math.min(perSecond * BURST_SECONDS, tokens + refill);
        refilledAtNanos = now;
        return tokens > 0;
    }

    void consume(long amount) {
        tokens -= (double) amount;
    }
}
