package io.jangada.bench.scenario;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.bench.load.ClosedLoopLoad;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.scenario.ClusterBench.WorkloadResult;

import java.util.List;

/** Formats the results of the cluster benchmark as JSON. */
public final class ClusterBenchReport {

    private ClusterBenchReport() {}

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
