package io.jangada.bench.library;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.PairedMeasurements;

import java.util.List;
import java.util.function.ToDoubleFunction;

/** Formats the results of the library benchmark as a table and as JSON. */
public final class LibraryReport {
    private static final String LINE = "%-16s %-8s %10s %8s %8s %8s%n";

    private LibraryReport() {}

    /** The measurements of both libraries with this many proposals in flight. */
    public record InFlightResult(int inFlight, PairedMeasurements pairs) {}

    public static String table(List<InFlightResult> rows) {
        StringBuilder table = new StringBuilder();
        table.append(LINE.formatted("", "", "entries/s", "p50 us", "p99 us", "CPU us"));
        for (InFlightResult row : rows) {
            PairedMeasurements pairs = row.pairs();
            table.append(product(row.inFlight() + " in flight", "jangada", pairs.ours()));
            table.append(product("", "jraft", pairs.theirs()));
            table.append(
                    LINE.formatted(
                            "",
                            "ratio",
                            BenchOutput.formatNumber("%.2f", pairs.ratio(LoadMeasurement::rate)),
                            BenchOutput.formatNumber(
                                    "%.2f", pairs.ratio(LoadMeasurement::p50Micros)),
                            BenchOutput.formatNumber(
                                    "%.2f", pairs.ratio(LoadMeasurement::p99Micros)),
                            BenchOutput.formatNumber(
                                    "%.2f", pairs.ratio(LoadMeasurement::cpuMicrosPerOperation))));
            table.append(
                    "%-16s %-8s rate %s, CPU %s%n"
                            .formatted(
                                    "",
                                    "range",
                                    pairs.range(LoadMeasurement::rate),
                                    pairs.range(LoadMeasurement::cpuMicrosPerOperation)));
        }
        table.append(
                "CPU: user and system time per entry of the JVM that runs the three members.\n");
        return table.toString();
    }

    private static String product(String label, String product, List<LoadMeasurement> measured) {
        return LINE.formatted(
                label,
                product,
                figure("%,.0f", measured, LoadMeasurement::rate),
                figure("%.0f", measured, LoadMeasurement::p50Micros),
                figure("%.0f", measured, LoadMeasurement::p99Micros),
                figure("%.1f", measured, LoadMeasurement::cpuMicrosPerOperation));
    }

    private static String figure(
            String format,
            List<LoadMeasurement> measured,
            ToDoubleFunction<LoadMeasurement> figure) {
        return BenchOutput.formatNumber(format, PairedMeasurements.median(measured, figure));
    }

    public static String json(List<InFlightResult> rows, double seconds) {
        JsonObject all = new JsonObject();
        all.addProperty("seconds", seconds);
        all.addProperty("commandBytes", LibraryLoad.COMMAND_BYTES);
        JsonArray array = new JsonArray();
        for (InFlightResult row : rows) {
            JsonObject object = new JsonObject();
            object.addProperty("inFlight", row.inFlight());
            object.add("jangada", json(row.pairs().ours()));
            object.add("jraft", json(row.pairs().theirs()));
            array.add(object);
        }
        all.add("rows", array);
        return new GsonBuilder().setPrettyPrinting().create().toJson(all);
    }

    private static JsonArray json(List<LoadMeasurement> measured) {
        JsonArray array = new JsonArray();
        for (LoadMeasurement one : measured) {
            JsonObject object = new JsonObject();
            object.addProperty("entries", one.operations());
            object.addProperty("entriesPerSecond", one.rate());
            object.addProperty("p50Micros", one.p50Micros());
            object.addProperty("p99Micros", one.p99Micros());
            object.addProperty("cpuMicrosPerEntry", one.cpuMicrosPerOperation());
            array.add(object);
        }
        return array;
    }
}
