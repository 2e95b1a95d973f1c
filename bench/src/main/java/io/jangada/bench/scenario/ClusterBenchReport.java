package io.jangada.bench.scenario;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.LoadTable;
import io.jangada.bench.scenario.ClusterBench.WorkloadResult;

import java.util.List;

/**
 * Formats the results of the cluster benchmark as a table and as JSON. Ratios are Jangada's value
 * divided by etcd's, pair by pair.
 */
public final class ClusterBenchReport {

    private ClusterBenchReport() {}

    public static String table(List<WorkloadResult> results) {
        LoadTable table = new LoadTable("etcd", "%-35s %-7s", "ops/s", 9);
        results.forEach(result -> table.add(result.row().label(), result.pairs()));
        return table
                + "CPU: user and system time per operation of the three server processes.\n"
                + "lease: an operation is one renewal. watch: an operation is one event; every"
                + " client receives every put, at 1,000 puts per second or at most a million"
                + " events per second.\n";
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
            row.add(
                    "jangada",
                    LoadMeasurement.toJson(result.pairs().ours(), "operations", "Operation"));
            row.add(
                    "etcd",
                    LoadMeasurement.toJson(result.pairs().theirs(), "operations", "Operation"));
            rows.add(row);
        }
        all.add("rows", rows);
        return new GsonBuilder().setPrettyPrinting().create().toJson(all);
    }
}
