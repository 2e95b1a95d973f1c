package io.jangada.server.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * A Prometheus histogram of durations. Thread-safe and lock-free, so a scrape may see a sum and
 * buckets that differ by the observations in progress.
 */
public final class DurationHistogram {
    private final double[] boundsSeconds;
    private final long[] boundsNanos;
    private final AtomicLongArray counts;
    private final LongAdder sumNanos = new LongAdder();

    /**
     * A copy of the histogram.
     *
     * @param counts the count of each bucket alone. The overflow bucket comes last
     */
    public record Totals(List<Double> boundsSeconds, List<Long> counts, long sumNanos) {}

    /** Creates buckets with the given ascending upper bounds in seconds, and an overflow bucket. */
    DurationHistogram(double... boundsSeconds) {
        this.boundsSeconds = boundsSeconds;
        this.boundsNanos =
                Arrays.stream(boundsSeconds).mapToLong(bound -> Math.round(bound * 1e9)).toArray();
        this.counts = new AtomicLongArray(boundsSeconds.length + 1);
    }

    /**
     * Creates {@code buckets} bounds that double from {@code smallestSeconds}, and an overflow
     * bucket.
     */
    public static DurationHistogram exponential(double smallestSeconds, int buckets) {
        return new DurationHistogram(
                IntStream.range(0, buckets)
                        .mapToDouble(bucket -> smallestSeconds * (1L << bucket))
                        .toArray());
    }

    public void record(long durationNanos) {
        int found = Arrays.binarySearch(boundsNanos, durationNanos);
        counts.incrementAndGet(found < 0 ? -found - 1 : found);
        sumNanos.add(durationNanos);
    }

    public Totals totals() {
        return new Totals(
                Arrays.stream(boundsSeconds).boxed().toList(),
                IntStream.range(0, counts.length()).mapToObj(counts::get).toList(),
                sumNanos.sum());
    }
}
