package io.jangada.bench.report;

import java.util.List;

/** A table of Jangada's and a peer's medians under each load, and their ratios pair by pair. */
public final class LoadTable {
    private final StringBuilder text = new StringBuilder();
    private final String peer;
    private final String labelsFormat;
    private final String lineFormat;

    /** {@code labelsFormat} lays out the names of the load and of the product. */
    public LoadTable(String peer, String labelsFormat, String rateUnit, int rateWidth) {
        this.peer = peer;
        this.labelsFormat = labelsFormat;
        this.lineFormat = labelsFormat + " %" + rateWidth + "s %8s %8s %8s%n";
        line("", "", rateUnit, "p50 us", "p99 us", "CPU us");
    }

    public void add(String label, Paired<LoadMeasurement> pairs) {
        medians(label, "jangada", pairs.ours());
        medians("", peer, pairs.theirs());
        line(
                "",
                "ratio",
                BenchOutput.format("%.2f", pairs.ratio(LoadMeasurement::rate)),
                BenchOutput.format("%.2f", pairs.ratio(LoadMeasurement::p50Micros)),
                BenchOutput.format("%.2f", pairs.ratio(LoadMeasurement::p99Micros)),
                BenchOutput.format("%.2f", pairs.ratio(LoadMeasurement::cpuMicrosPerOperation)));
        text.append(labelsFormat.formatted("", "range"));
        text.append(" rate " + pairs.range(LoadMeasurement::rate));
        text.append(", CPU " + pairs.range(LoadMeasurement::cpuMicrosPerOperation) + "\n");
    }

    private void medians(String label, String product, List<LoadMeasurement> runs) {
        line(
                label,
                product,
                BenchOutput.format("%,.0f", Statistics.median(runs, LoadMeasurement::rate)),
                BenchOutput.format("%.0f", Statistics.median(runs, LoadMeasurement::p50Micros)),
                BenchOutput.format("%.0f", Statistics.median(runs, LoadMeasurement::p99Micros)),
                BenchOutput.format(
                        "%.1f", Statistics.median(runs, LoadMeasurement::cpuMicrosPerOperation)));
    }

    private void line(Object... cells) {
        text.append(lineFormat.formatted(cells));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
