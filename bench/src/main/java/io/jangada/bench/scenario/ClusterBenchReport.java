package io.jangada.bench.scenario;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.PairedMeasurements;
import io.jangada.bench.scenario.ClusterBench.WorkloadResult;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Formats the results of the cluster benchmark as a table and as JSON. Ratios are Jangada's value
 * divided by etcd's, pair by pair.
 */
public final class ClusterBenchReport {
    private static final String LINE = "%-35s %-7s %9s %8s %8s %8s%n";

    private ClusterBenchReport() {}

    public static String table(List<WorkloadResult> results) {
        StringBuilder table = new StringBuilder();
        table.append(LINE.formatted("", "", "ops/s", "p50 us", "p99 us", "CPU us"));
        for (WorkloadResult result : results) {
            table.append(line(result.row().label(), "jangada", result.ours()));
            table.append(line("", "etcd", result.theirs()));
            table.append(
                    LINE.formatted(
                            "",
                            "ratio",
                            ratio(result, LoadMeasurement::rate),
                            ratio(result, measured -> measured.p50Micros()),
                            ratio(result, measured -> measured.p99Micros()),
                            ratio(result, LoadMeasurement::cpuMicrosPerOperation)));
            table.append(
                    "%-35s %-7s rate %s, CPU %s%n"
                            .formatted(
                                    "",
                                    "range",
                                    range(result, LoadMeasurement::rate),
                                    range(result, LoadMeasurement::cpuMicrosPerOperation)));
        }
        table.append(
                "CPU: user and system time per operation of the three server processes.\n"
                    + "lease: an operation is one renewal. watch: an operation is one event; every"
                    + " client receives every put, at 1,000 puts per second or at most a million"
                    + " events per second.\n");
        return table.toString();
    }

    private static String line(String label, String product, List<LoadMeasurement> measured) {
        return LINE.formatted(
                label,
                product,
                BenchOutput.formatNumber(
                        "%,.0f", PairedMeasurements.median(measured, LoadMeasurement::rate)),
                BenchOutput.formatNumber(
                        "%.0f", PairedMeasurements.median(measured, one -> one.p50Micros())),
                BenchOutput.formatNumber(
                        "%.0f", PairedMeasurements.median(measured, one -> one.p99Micros())),
                BenchOutput.formatNumber(
                        "%.1f",
                        PairedMeasurements.median(
                                measured, LoadMeasurement::cpuMicrosPerOperation)));
    }

    private static String ratio(WorkloadResult result, ToDoubleFunction<LoadMeasurement> figure) {
        return BenchOutput.formatNumber("%.2f", pairs(result).ratio(figure));
    }

    private static String range(WorkloadResult result, ToDoubleFunction<LoadMeasurement> figure) {
        return pairs(result).range(figure);
    }

    private static PairedMeasurements pairs(WorkloadResult result) {
        return new PairedMeasurements(result.ours(), result.theirs());
    }

    public static String json(List<WorkloadResult> results, double seconds) {
        JsonObject all = new JsonObject();
        all.addProperty("seconds", seconds);
        all.addProperty("valueBytes", 256);
        all.addProperty("keys", ClosedLoopLoad.KEYS);
        JsonArray rows = new JsonArray();
        for (WorkloadResult result : results) {
            JsonObject row = new JsonObject();
            row.addProperty("row", result.row().label());
            row.add("jangada", json(result.ours()));
            row.add("etcd", json(result.theirs()));
            rows.add(row);
        }
        all.add("rows", rows);
        return new GsonBuilder().setPrettyPrinting().create().toJson(all);
    }

    private static JsonArray json(List<LoadMeasurement> measured) {
        JsonArray array = new JsonArray();
        for (LoadMeasurement one : measured) {
            JsonObject object = new JsonObject();
            object.addProperty("operations", one.operations());
            object.addProperty("operationsPerSecond", one.rate());
            object.addProperty("p50Micros", one.p50Micros());
            object.addProperty("p99Micros", one.p99Micros());
            object.addProperty("cpuMicrosPerOperation", one.cpuMicrosPerOperation());
            array.add(object);
        }
        return array;
    }
}
