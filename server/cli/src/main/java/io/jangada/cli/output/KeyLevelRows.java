package io.jangada.cli.output;

import com.google.protobuf.ByteString;

import io.jangada.api.internal.ByteSize;
import io.jangada.cli.text.ByteText;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;

import java.util.ArrayList;
import java.util.List;

/** The rows of {@code ls} and {@code du}, for the simple and the table format. */
record KeyLevelRows(boolean hex) {
    static final List<String> LISTING_COLUMNS = List.of("KEYS", "NAME");
    static final List<String> USAGE_COLUMNS = List.of("KEYS", "LIVE", "HISTORY", "NAME");

    List<List<String>> of(KeyListing page) {
        return page.entries().stream()
                .map(entry -> List.of(Long.toString(entry.keys()), name(entry.name())))
                .toList();
    }

    List<List<String>> of(KeyUsage usage) {
        List<List<String>> rows = new ArrayList<>();
        usage.entries().forEach(entry -> rows.add(row(entry, name(entry.name()))));
        long omitted = usage.omittedEntries();
        rows.add(
                row(
                        usage.total(),
                        omitted == 0 ? "in total" : "in total, with " + omitted + " not shown"));
        return rows;
    }

    private static List<String> row(KeyUsage.Entry entry, String name) {
        return List.of(
                Long.toString(entry.keys()),
                ByteSize.format(entry.liveBytes()),
                ByteSize.format(entry.historyBytes()),
                name);
    }

    /**
     * Quotes a name that could control the terminal, or be mistaken for another or for the total.
     */
    private String name(ByteString name) {
        String text = ByteText.of(name);
        if (hex) {
            return ByteText.hex(text);
        }
        String quoted = ByteText.quote(text);
        return quoted.equals('"' + text + '"') && !text.contains(" ") ? text : quoted;
    }
}
