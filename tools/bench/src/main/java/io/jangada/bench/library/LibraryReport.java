package io.jangada.bench.library;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

import io.jangada.bench.report.LoadMeasurement;
import io.jangada.bench.report.Paired;

import java.util.List;

/** Formats the results of the library benchmark as JSON. */
public final class LibraryReport {

    private LibraryReport() {}

    /** The measurements of both libraries with this many proposals in flight. */
    public record InFlightResult(int inFlight, Paired<LoadMeasurement> pairs) {}

    public static String json(List<InFlightResult> rows, double seconds) {
        JsonObject all = new JsonObject();
        all.addProperty("seconds", seconds);
        all.addProperty("commandBytes", LibraryLoad.COMMAND_BYTES);
        JsonArray array = new JsonArray();
        for (InFlightResult row : rows) {
            JsonObject object = new JsonObject();
            object.addProperty("inFlight", row.inFlight());
            object.add("jangada", LoadMeasurement.toJson(row.pairs().ours(), "entries", "Entry"));
            object.add("jraft", LoadMeasurement.toJson(row.pairs().theirs(), "entries", "Entry"));
            array.add(object);
        }
        all.add("rows", array);
        return new GsonBuilder().setPrettyPrinting().create().toJson(all);
    }
}
