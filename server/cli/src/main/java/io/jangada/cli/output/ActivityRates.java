package io.jangada.cli.output;

import io.jangada.client.Activity;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * One table of {@code top}, added up over members. All numbers are per second.
 *
 * @param count the total, like {@code bytes}, with all that is not listed
 */
record ActivityRates(List<Row> rows, double count, double bytes) {
    /**
     * @param error the most that was missed, in the unit of the order
     */
    record Row(Activity.Subject subject, double count, double bytes, double error) {
        private Row plus(Row other) {
            return new Row(subject, count + other.count, bytes + other.bytes, error + other.error);
        }
    }

    /** Every member must have a complete window. */
    static ActivityRates merge(
            List<Activity> members,
            Function<Activity, Activity.Table> select,
            Activity.Order order,
            int limit) {
        Map<Activity.Subject, Row> rows = new LinkedHashMap<>();
        members.stream()
                .flatMap(member -> select.apply(member).entries().stream())
                .forEach(entry -> rows.put(entry.subject(), new Row(entry.subject(), 0, 0, 0)));
        double count = 0;
        double bytes = 0;
        for (Activity member : members) {
            Activity.Table table = select.apply(member);
            double seconds = member.window().toMillis() / 1e3;
            Map<Activity.Subject, Activity.Entry> listed = new LinkedHashMap<>();
            table.entries().forEach(entry -> listed.put(entry.subject(), entry));
            rows.replaceAll((subject, sum) -> {
                Activity.Entry entry =
                        listed.getOrDefault(
                                subject, new Activity.Entry(subject, 0, 0, table.unlistedMax()));
                return sum.plus(
                        new Row(
                                subject,
                                entry.count() / seconds,
                                entry.bytes() / seconds,
                                entry.error() / seconds));
            });
            count += table.count() / seconds;
            bytes += table.bytes() / seconds;
        }
        Comparator<Row> ascending =
                Comparator.comparingDouble(order == Activity.Order.BYTES ? Row::bytes : Row::count);
        return new ActivityRates(
                rows.values().stream().sorted(ascending.reversed()).limit(limit).toList(),
                count,
                bytes);
    }
}
