package io.jangada.bench.rows;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.reflect.TypeToken;

import io.jangada.bench.report.Figure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The newest figures of each row. With a JSON file, rows from several runs go into one table, and a
 * run that fails keeps the rows that it finished.
 */
public final class TargetResults {
    private static final Gson JSON = new GsonBuilder().setPrettyPrinting().create();

    private final Map<Row, List<Figure>> rows = new EnumMap<>(Row.class);
    private final @Nullable Path file;

    /** Starts with the rows in {@code file}, if it exists. */
    public TargetResults(@Nullable Path file) throws IOException {
        this.file = file;
        if (file == null || !Files.exists(file)) {
            return;
        }
        try {
            JSON.fromJson(Files.readString(file), new TypeToken<Map<String, List<Figure>>>() {})
                    .forEach((label, figures) ->
                            rows.put(Row.of(label, List.of(Row.values())), List.copyOf(figures)));
        } catch (RuntimeException malformed) {
            throw new IOException(
                    file + " does not hold results of bench targets: " + malformed.getMessage(),
                    malformed);
        }
    }

    /** Replaces the figures of a row. */
    public void put(Row row, List<Figure> figures) throws IOException {
        rows.put(row, List.copyOf(figures));
        if (file != null) {
            Map<String, List<Figure>> byLabel = new LinkedHashMap<>();
            rows.forEach((each, itsFigures) -> byLabel.put(each.label, itsFigures));
            Files.writeString(file, JSON.toJson(byLabel) + "\n");
        }
    }

    public List<Figure> figures() {
        return rows.values().stream().flatMap(List::stream).toList();
    }
}
