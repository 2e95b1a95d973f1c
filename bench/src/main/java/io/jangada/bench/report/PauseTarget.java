package io.jangada.bench.report;

/** Reports pauses in writes as a ratio to etcd's, and against the target for the longest one. */
public final class PauseTarget {
    private PauseTarget() {}

    /** Formats one line of a report. All values are milliseconds. */
    public static String line(String cause, double[] ours, double[] etcds, int targetMillis) {
        double longest = PairedMeasurements.percentile(100, ours);
        return "%s: median pause %s ms, %s of etcd's; longest %s ms, target under %d ms: %s%n"
                .formatted(
                        cause,
                        BenchOutput.formatNumber("%.0f", PairedMeasurements.median(ours)),
                        BenchOutput.formatNumber(
                                "%.2f",
                                PairedMeasurements.median(ours) / PairedMeasurements.median(etcds)),
                        BenchOutput.formatNumber("%.0f", longest),
                        targetMillis,
                        longest < targetMillis ? "met" : "MISSED");
    }
}
