package io.jangada.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.reflect.TypeToken;

import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.Row;
import io.jangada.bench.rows.TargetTable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** The performance page of the checkout at {@code root}, and the saved results behind it. */
record PerformancePage(Path root) {
    static final String FILE = "docs/reference/performance.md";

    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /**
     * The result of one row.
     *
     * @param text the Markdown of a row that has no figures, or else empty
     */
    record SavedRow(String commit, String machine, List<Figure> figures, String text) {
        SavedRow {
            figures = List.copyOf(figures);
        }
    }

    private Path file(PageTable table) {
        return root.resolve("docs/benchmarks/" + table.name() + ".json");
    }

    private Map<String, SavedRow> read(PageTable table) throws IOException {
        Path file = file(table);
        if (!Files.exists(file)) {
            return new TreeMap<>();
        }
        try {
            return new TreeMap<>(
                    JSON.fromJson(
                            Files.readString(file), new TypeToken<Map<String, SavedRow>>() {}));
        } catch (RuntimeException malformed) {
            throw new IOException(
                    file + " does not hold results; delete it to measure its rows again",
                    malformed);
        }
    }

    /** Returns the rows of the table that have no result. */
    List<Row> missing(PageTable table) throws IOException {
        Map<String, SavedRow> saved = read(table);
        return table.rows().stream().filter(row -> !saved.containsKey(row.label)).toList();
    }

    void save(PageTable table, Row row, SavedRow result) throws IOException {
        Map<String, SavedRow> saved = read(table);
        saved.put(row.label, result);
        replace(file(table), JSON.toJson(saved) + "\n");
    }

    void delete(PageTable table, List<Row> rows) throws IOException {
        Map<String, SavedRow> saved = read(table);
        if (saved.keySet().removeAll(rows.stream().map(row -> row.label).toList())) {
            replace(file(table), JSON.toJson(saved) + "\n");
        }
    }

    /** Replaces the text between the table's markers, unless one of its rows has no result. */
    void write(PageTable table) throws IOException {
        if (!missing(table).isEmpty()) {
            return;
        }
        String page = Files.readString(root.resolve(FILE));
        String begin = "<!-- begin " + table.name() + " -->";
        String end = "<!-- end " + table.name() + " -->";
        int from = page.indexOf(begin);
        int to = page.indexOf(end);
        if (from < 0 || to < from) {
            throw new IOException("%s needs the lines %s and %s".formatted(FILE, begin, end));
        }
        replace(
                root.resolve(FILE),
                page.substring(0, from) + begin + "\n\n" + markdown(table) + page.substring(to));
    }

    private String markdown(PageTable table) throws IOException {
        Map<String, SavedRow> saved = read(table);
        Function<Row, SavedRow> result = row -> Objects.requireNonNull(saved.get(row.label));
        List<SavedRow> results = table.rows().stream().map(result).toList();
        List<Figure> figures = results.stream().flatMap(row -> row.figures().stream()).toList();
        StringBuilder text =
                new StringBuilder(figures.isEmpty() ? "" : TargetTable.markdown(figures));
        results.forEach(row -> text.append(row.text()));
        text.append("\nCommand: `./jangada bench ").append(table.arguments()).append("`.\n");
        Map<String, String> origins =
                table.rows().stream()
                        .collect(
                                groupingBy(
                                        result.andThen(
                                                row -> row.commit() + " on " + row.machine()),
                                        LinkedHashMap::new,
                                        mapping(row -> row.label, joining(", "))));
        origins.forEach((origin, rows) ->
                text.append("Commit ")
                        .append(origin)
                        .append(origins.size() == 1 ? "" : ": " + rows)
                        .append(".\n"));
        return text + "\n";
    }

    /** An interruption leaves the old content or the new one. */
    private static void replace(Path file, String content) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Path part = Files.writeString(Path.of(file + ".part"), content);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
