package io.jangada.bench.report;

import org.HdrHistogram.Histogram;

/** The result of one measurement. */
public record LoadMeasurement(
        long operations, double seconds, long cpuMicros, long p50Micros, long p99Micros) {
    /** Summarizes a histogram of latencies in nanoseconds, one for each operation. */
    public static LoadMeasurement of(Histogram latencies, double seconds, long cpuMicros) {
        return new LoadMeasurement(
                latencies.getTotalCount(),
                seconds,
                cpuMicros,
                latencies.getValueAtPercentile(50) / 1000,
                latencies.getValueAtPercentile(99) / 1000);
    }

    public double rate() {
        return operations / seconds;
    }

    public double cpuMicrosPerOperation() {
        return (double) cpuMicros / operations;
    }
}
