package io.jangada.client.cli.output;

import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.Members;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Prints results for {@code --write-out=table}, as ASCII tables. Only listings support this format.
 */
public record TablePrinter(CommandConsole console, boolean hex) implements ResultPrinter {
    @Override
    public String format() {
        return "table";
    }

    @Override
    public void listing(KeyListing page) {
        table(KeyLevelRows.LISTING_COLUMNS, new KeyLevelRows(hex).of(page));
    }

    @Override
    public void usage(KeyUsage usage) {
        table(KeyLevelRows.USAGE_COLUMNS, new KeyLevelRows(hex).of(usage));
    }

    @Override
    public void members(Members result) {
        table(TableRows.MEMBER_COLUMNS, TableRows.members(result));
    }

    @Override
    public void endpointStatuses(List<EndpointStatus> results) {
        table(TableRows.statusColumns(results), TableRows.statuses(results));
    }

    @Override
    public void endpointHealths(List<EndpointHealth> results) {
        table(TableRows.HEALTH_COLUMNS, TableRows.healths(results));
    }

    @Override
    public void endpointHashes(List<EndpointHash> results) {
        table(TableRows.HASH_COLUMNS, TableRows.hashes(results));
    }

    private void table(List<String> head, List<List<String>> rows) {
        List<Integer> widths =
                IntStream.range(0, head.size()).mapToObj(i -> width(head, rows, i)).toList();
        StringBuilder rule = new StringBuilder("+");
        widths.forEach(width -> rule.append("-".repeat(width + 2)).append('+'));
        rule.append('\n');
        StringBuilder table = new StringBuilder(rule).append('|');
        for (int i = 0; i < head.size(); i++) {
            int gap = widths.get(i) - length(head.get(i));
            table.append(' ').append(" ".repeat(gap / 2)).append(head.get(i));
            table.append(" ".repeat(gap - gap / 2)).append(" |");
        }
        table.append('\n').append(rule);
        for (List<String> row : rows) {
            table.append('|');
            for (int i = 0; i < row.size(); i++) {
                int gap = widths.get(i) - length(row.get(i));
                table.append(' ').append(" ".repeat(gap)).append(row.get(i)).append(" |");
            }
            table.append('\n');
        }
        console.out(table.append(rule).toString());
    }

    private static int width(List<String> head, List<List<String>> rows, int column) {
        int widest = length(head.get(column));
        for (List<String> row : rows) {
            widest = Math.max(widest, length(row.get(column)));
        }
        return widest;
    }

    /** Returns the display width, counted in code points. */
    private static int length(String text) {
        String characters = ByteText.decode(text);
        return characters.codePointCount(0, characters.length());
    }
}
