package io.jangada.bench.targets;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The rows that {@code bench targets} can run, in the order of the table. */
public enum TargetRow {
    START,
    ROLLING_RESTART,
    PUT_1,
    FLOOR,
    GET_1,
    PUT_100,
    PUT_1000,
    GET_100,
    GET_1000,
    WATCH,
    FAILOVER,
    IDLE,
    CLI,
    LIBRARY,
    KUBERNETES,
    TLS,
    FIVE_MEMBERS,
    LARGE_VALUES,
    BACKUP;

    final String label = name().toLowerCase(Locale.ROOT).replace('_', '-');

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
        List<String> labels = Arrays.stream(values()).map(row -> row.label).toList();
        throw new IllegalArgumentException(
                "there is no row \"%s\"; the rows are %s"
                        .formatted(label, String.join(", ", labels)));
    }
}
