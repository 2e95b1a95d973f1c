package io.jangada.bench.targets;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The rows that {@code bench targets} can run, in the order of the table. */
public enum TargetRow {
    START("start"),
    PUT_1("put-1"),
    GET_1("get-1"),
    PUT_100("put-100"),
    PUT_1000("put-1000"),
    GET_100("get-100"),
    GET_1000("get-1000"),
    WATCH("watch"),
    FAILOVER("failover"),
    IDLE("idle"),
    CLI("cli"),
    LIBRARY("library"),
    KUBERNETES("kubernetes"),
    FIVE_MEMBERS("five-members"),
    LARGE_VALUES("large-values");

    final String label;

    TargetRow(String label) {
        this.label = label;
    }

    /** Returns the rows with these labels, or all rows if there are no labels. */
    public static Set<TargetRow> select(List<String> labels) {
        Set<TargetRow> rows = EnumSet.noneOf(TargetRow.class);
        labels.forEach(label -> rows.add(of(label)));
        return rows.isEmpty() ? EnumSet.allOf(TargetRow.class) : rows;
    }

    static TargetRow of(String label) {
        for (TargetRow row : values()) {
            if (row.label.equals(label)) {
                return row;
            }
        }
        throw new IllegalArgumentException(
                "there is no row \"%s\"; the rows are %s"
                        .formatted(
                                label,
                                Arrays.stream(values())
                                        .map(row -> row.label)
                                        .collect(Collectors.joining(", "))));
    }
}
