package io.jangada.cli.output;

import com.google.protobuf.ByteString;

import io.jangada.api.internal.ByteSize;
import io.jangada.cli.text.ByteText;
import io.jangada.client.Activity;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * Formats the output of {@code top} as {@link ByteText}.
 *
 * @param members one complete window of each
 * @param limit the rows of each table
 */
public record ActivityFormatter(List<Activity> members, Activity.Order order, int limit) {
    private static final String ROW = "%10s  %9s  %9s  %s\n";

    public String text(boolean hex) {
        Function<ByteString, String> key =
                bytes -> hex ? ByteText.hex(ByteText.of(bytes)) : printable(ByteText.of(bytes));
        return String.join(
                "\n",
                table(Activity::prefixes, "REQUESTS/S", "PREFIX", each -> key.apply(each.key())),
                table(Activity::clients, "REQUESTS/S", "CLIENT", ActivityFormatter::client),
                table(
                        Activity::watchers,
                        "EVENTS/S",
                        "WATCHER",
                        each -> range(each, key) + " by " + client(each)));
    }

    private String table(
            Function<Activity, Activity.Table> select,
            String unit,
            String title,
            Function<Activity.Subject, String> name) {
        ActivityRates rates = ActivityRates.merge(members, select, order, limit);
        StringBuilder text = new StringBuilder(ROW.formatted(unit, "BYTES/S", "ERROR", title));
        for (ActivityRates.Row row : rates.rows()) {
            text.append(
                    ROW.formatted(
                            decimal(row.count()),
                            size(row.bytes()),
                            error(row.error()),
                            name.apply(row.subject())));
        }
        return text + ROW.formatted(decimal(rates.count()), size(rates.bytes()), "", "in total");
    }

    private String error(double rate) {
        if (rate == 0) {
            return "0";
        }
        return "+" + (order == Activity.Order.BYTES ? size(rate) : decimal(rate));
    }

    private static String decimal(double rate) {
        return String.format(Locale.ROOT, "%.1f", rate);
    }

    private static String size(double rate) {
        return ByteSize.format(Math.round(rate));
    }

    private static String range(Activity.Subject watcher, Function<ByteString, String> key) {
        String first = key.apply(watcher.key());
        return watcher.rangeEnd().isEmpty()
                ? first
                : first + " to " + key.apply(watcher.rangeEnd());
    }

    private static String client(Activity.Subject client) {
        String address = printable(ByteText.of(client.address()));
        if (!client.user().isEmpty()) {
            return "user " + printable(ByteText.of(client.user())) + " at " + address;
        }
        return client.certificate().isEmpty()
                ? address
                : "certificate " + printable(ByteText.of(client.certificate())) + " at " + address;
    }

    /** Quotes text that could control the terminal, or be mistaken for the words around it. */
    private static String printable(String text) {
        String quoted = ByteText.quote(text);
        boolean isPlain = quoted.equals('"' + text + '"') && !text.isEmpty() && !text.contains(" ");
        return isPlain ? text : quoted;
    }

    public String json() {
        return JsonObjectWriter.object()
                        .raw("members", members.size())
                        .raw("prefixes", jsonTable(Activity::prefixes, "requests_per_second"))
                        .raw("clients", jsonTable(Activity::clients, "requests_per_second"))
                        .raw("watchers", jsonTable(Activity::watchers, "events_per_second"))
                + "\n";
    }

    private JsonObjectWriter jsonTable(Function<Activity, Activity.Table> select, String unit) {
        ActivityRates rates = ActivityRates.merge(members, select, order, limit);
        return JsonObjectWriter.object()
                .raw(unit, decimal(rates.count()))
                .raw("bytes_per_second", decimal(rates.bytes()))
                .raw("entries", JsonObjectWriter.array(rates.rows(), row -> jsonRow(row, unit)));
    }

    private static JsonObjectWriter jsonRow(ActivityRates.Row row, String unit) {
        Activity.Subject subject = row.subject();
        return JsonObjectWriter.object()
                .bytes("key", subject.key())
                .bytes("range_end", subject.rangeEnd())
                .string("user", subject.user())
                .string("certificate", subject.certificate())
                .string("address", subject.address())
                .raw(unit, decimal(row.count()))
                .raw("bytes_per_second", decimal(row.bytes()))
                .raw("error_per_second", decimal(row.error()));
    }
}
