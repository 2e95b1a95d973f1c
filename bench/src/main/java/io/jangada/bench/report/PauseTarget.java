package io.jangada.bench.report;

/** Reports pauses in writes as a ratio to etcd's, and against the target for the longest one. */
public final class PauseTarget {
    private PauseTarget() {}

    /** Formats one line of a report. All values are milliseconds. */
    public static String line(String cause, double[] ours, double[] etcds, int targetMillis) {
        double longest = Statistics.percentile(100, ours);
        double median = Statistics.median(ours);
        return BenchOutput.format(
                "%s: median pause %.0f ms, %.2f of etcd's; longest %.0f ms, target under %d ms:"
                        + " %s%n",
                cause,
                median,
                median / Statistics.median(etcds),
                longest,
                targetMillis,
                longest < targetMillis ? "met" : "MISSED");
    }
}
