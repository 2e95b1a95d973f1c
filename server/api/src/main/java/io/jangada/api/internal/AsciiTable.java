package io.jangada.api.internal;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Draws the tables of {@code --write-out=table} as etcdctl and etcdutl do: titles centered, and
 * cells aligned to the right.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class AsciiTable {
    private AsciiTable() {}

    /**
     * Returns the table with a final line break.
     *
     * @param length gives the display width of a title or a cell
     */
    public static String format(
            List<String> head, List<List<String>> rows, ToIntFunction<String> length) {
        int[] widths = head.stream().mapToInt(length).toArray();
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], length.applyAsInt(row.get(i)));
            }
        }
        StringBuilder rule = new StringBuilder("+");
        for (int width : widths) {
            rule.repeat('-', width + 2).append('+');
        }
        rule.append('\n');
        StringBuilder table = new StringBuilder(rule).append('|');
        for (int i = 0; i < widths.length; i++) {
            int gap = widths[i] - length.applyAsInt(head.get(i));
            table.repeat(' ', 1 + gap / 2).append(head.get(i));
            table.repeat(' ', gap - gap / 2).append(" |");
        }
        table.append('\n').append(rule);
        for (List<String> row : rows) {
            table.append('|');
            for (int i = 0; i < row.size(); i++) {
                int gap = widths[i] - length.applyAsInt(row.get(i));
                table.repeat(' ', 1 + gap).append(row.get(i)).append(" |");
            }
            table.append('\n');
        }
        return table.append(rule).toString();
    }
}
