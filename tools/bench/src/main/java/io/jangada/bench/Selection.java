package io.jangada.bench;

import io.jangada.bench.rows.Flag;
import io.jangada.bench.rows.Row;
import io.jangada.bench.rows.Setting;
import io.jangada.bench.rows.Settings;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A subcommand: some rows of the table, and the flags that they read, with their defaults. */
record Selection(
        String name, String description, List<Row> rows, List<Setting> settings, String examples) {
    Selection(String name, String description, List<Row> rows, Setting... settings) {
        this(name, description, rows, List.of(settings), "");
    }

    Selection withExamples(String lines) {
        return new Selection(name, description, rows, settings, "\nExamples:\n" + lines);
    }

    /** With several rows, {@code --row} chooses among them. A single row may have its own. */
    List<Setting> allSettings() {
        Setting row = Flag.ROW.list(String.class, "Run only these rows (default: all).");
        return rows.size() == 1
                ? settings
                : Stream.concat(Stream.of(row), settings.stream()).toList();
    }

    String footer() {
        return rows.size() == 1
                ? examples
                : rows.stream()
                        .map(row -> "  %-17s%s\n".formatted(row.label, row.description))
                        .collect(Collectors.joining("", "\nRows:\n", examples));
    }

    /** Returns the rows that the flags ask for, in the order of the table. */
    List<Row> select(Settings given) {
        if (given.isOn(Flag.RECORD)) {
            return List.of(Row.COUNTS);
        }
        List<String> labels = rows.size() == 1 ? List.of() : given.list(Flag.ROW, List.of());
        return labels.isEmpty()
                ? rows
                : labels.stream().map(label -> Row.of(label, rows)).distinct().sorted().toList();
    }
}
