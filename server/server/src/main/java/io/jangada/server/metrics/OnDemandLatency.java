package io.jangada.server.metrics;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A latency histogram that is filled only for a short time after each read. While it has no reader,
 * a call costs one volatile read, and no timer is needed to turn it off. Thread-safe.
 */
public final class OnDemandLatency {
    static final Duration MEASURING_TIME = Duration.ofSeconds(5);

    /** From 0.125 ms to 16 s. */
    private final DurationHistogram histogram = DurationHistogram.exponential(0.000_125, 18);

    private final LongSupplier clock;
    private volatile boolean measuring;
    private volatile long lastReadNanos;

    /**
     * @param clock a monotonic clock in nanoseconds
     */
    OnDemandLatency(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the totals so far, and has the calls of the next five seconds measured. */
    public DurationHistogram.Totals readAndKeepMeasuring() {
        lastReadNanos = clock.getAsLong();
        measuring = true;
        return histogram.totals();
    }

    boolean isMeasuring() {
        return measuring;
    }

    /** Records a call, and stops measuring if the reader has gone. */
    void record(long durationNanos) {
        histogram.record(durationNanos);
        if (clock.getAsLong() - lastReadNanos > MEASURING_TIME.toNanos()) {
            measuring = false;
        }
    }
}
