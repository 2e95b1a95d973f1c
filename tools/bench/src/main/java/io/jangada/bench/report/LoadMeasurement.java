package io.jangada.bench.report;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import org.HdrHistogram.Histogram;

import java.util.List;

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

    /**
     * The names of the properties call an operation {@code singular}, and several {@code plural}.
     */
    public static JsonArray toJson(List<LoadMeasurement> measured, String plural, String singular) {
        JsonArray array = new JsonArray();
        for (LoadMeasurement one : measured) {
            JsonObject object = new JsonObject();
            object.addProperty(plural, one.operations());
            object.addProperty(plural + "PerSecond", one.rate());
            object.addProperty("p50Micros", one.p50Micros());
            object.addProperty("p99Micros", one.p99Micros());
            object.addProperty("cpuMicrosPer" + singular, one.cpuMicrosPerOperation());
            array.add(object);
        }
        return array;
    }
}
