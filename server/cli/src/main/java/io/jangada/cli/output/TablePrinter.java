package io.jangada.cli.output;

import io.jangada.api.internal.AsciiTable;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;
import io.jangada.client.Members;

import java.util.List;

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
        console.out(AsciiTable.format(head, rows, TablePrinter::length));
    }

    /** Returns the display width, counted in code points. */
    private static int length(String text) {
        String characters = ByteText.decode(text);
        return characters.codePointCount(0, characters.length());
    }
}
