package io.jangada.bench;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.reflect.TypeToken;

import io.jangada.bench.report.Figure;
import io.jangada.bench.rows.RatioChart;
import io.jangada.bench.rows.Row;
import io.jangada.bench.rows.TargetTable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The performance page of the checkout at {@code root}, and the saved results behind it. */
record PerformancePage(Path root) {
    static final String FILE = "docs/reference/performance.md";
    static final String CHART = "docs/reference/performance.svg";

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

    /**
     * Replaces the table, and the summary of its headlines, unless one of its rows has no result.
     */
    void write(PageTable table) throws IOException {
        if (!missing(table).isEmpty()) {
            return;
        }
        Map<String, SavedRow> saved = read(table);
        Function<Row, SavedRow> result = row -> Objects.requireNonNull(saved.get(row.label));
        List<Figure> headlines = new ArrayList<>();
        List<Figure> others = new ArrayList<>();
        Set<Row> headlineRows = EnumSet.noneOf(Row.class);
        for (Row row : table.rows()) {
            for (Figure figure : result.apply(row).figures()) {
                if (Headline.includes(row, figure)) {
                    headlines.add(figure);
                    headlineRows.add(row);
                } else {
                    others.add(figure);
                }
            }
        }
        String text =
                (others.isEmpty() ? "" : TargetTable.withoutTargets(others))
                        + table.rows().stream().map(result).map(SavedRow::text).collect(joining())
                        + origin(table, table.rows(), result)
                        + missedTargets(
                                Stream.concat(headlines.stream(), others.stream()).toList());
        replaceBetweenMarkers(table.page(), table.name(), text);
        if (!headlines.isEmpty()) {
            headlines.sort(Comparator.comparingDouble(Figure::advantage).reversed());
            replaceBetweenMarkers(
                    FILE,
                    "summary",
                    TargetTable.summary(headlines) + origin(table, headlineRows, result));
            replace(root.resolve(CHART), RatioChart.svg(headlines));
        }
    }

    private void replaceBetweenMarkers(String file, String name, String text) throws IOException {
        String page = Files.readString(root.resolve(file));
        String begin = "<!-- begin " + name + " -->";
        String end = "<!-- end " + name + " -->";
        int from = page.indexOf(begin);
        int to = page.indexOf(end);
        if (from < 0 || to < from) {
            throw new IOException("%s needs the lines %s and %s".formatted(file, begin, end));
        }
        replace(
                root.resolve(file),
                page.substring(0, from) + begin + "\n\n" + text + "\n" + page.substring(to));
    }

    /** Names the command, and the commit and machine of these rows. */
    private static String origin(
            PageTable table, Collection<Row> rows, Function<Row, SavedRow> result) {
        StringBuilder text =
                new StringBuilder("\nCommand: `./jangada bench " + table.arguments() + "`.\n");
        Map<String, String> origins =
                rows.stream()
                        .collect(
                                groupingBy(
                                        result.andThen(
                                                row -> row.commit() + " on " + row.machine()),
                                        LinkedHashMap::new,
                                        mapping(row -> row.label, joining(", "))));
        origins.forEach((origin, labels) ->
                text.append("Commit ")
                        .append(origin)
                        .append(origins.size() == 1 ? "" : ": " + labels)
                        .append(".\n"));
        return text.toString();
    }

    private static String missedTargets(List<Figure> figures) {
        long targets = figures.stream().filter(figure -> figure.target() != null).count();
        long missed = figures.stream().filter(Figure::missesTarget).count();
        return missed == 0 ? "" : "Targets missed: %d of %d.\n".formatted(missed, targets);
    }

    /** An interruption leaves the old content or the new one. */
    private static void replace(Path file, String content) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Path part = Files.writeString(Path.of(file + ".part"), content);
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
