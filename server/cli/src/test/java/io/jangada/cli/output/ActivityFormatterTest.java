package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.jangada.client.Activity;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

final class ActivityFormatterTest {
    private static final Activity.Table EMPTY = new Activity.Table(List.of(), 0, 0, 0);

    @Test
    void addsUpRatesAndCountsWhatAMemberDidNotListAsError() {
        Activity first = member(2, 6, List.of(entry("a/", 40, 2), entry("b/", 30, 0)));
        Activity second = member(4, 8, List.of(entry("b/", 80, 0), entry("c/", 12, 0)));

        assertThat(
                        new ActivityFormatter(List.of(first, second), Activity.Order.COUNT, 2)
                                .text(false))
                .startsWith(
                        """
                        REQUESTS/S    BYTES/S      ERROR  PREFIX
                              35.0      350 B          0  b/
                              20.0      200 B       +3.0  a/
                              75.0      750 B             in total

                        """);
    }

    @Test
    void quotesNamesThatCouldControlTheTerminal() {
        var name = new Activity.Subject(ByteString.EMPTY, ByteString.EMPTY, "", "\033[2J\n", "::1");
        var clients = new Activity.Table(List.of(new Activity.Entry(name, 1, 1, 0)), 1, 1, 0);
        var member = new Activity(1, Duration.ofSeconds(1), Duration.ZERO, EMPTY, clients, EMPTY);

        assertThat(new ActivityFormatter(List.of(member), Activity.Order.COUNT, 1).text(false))
                .contains("certificate \"\\x1b[2J\\n\" at ::1\n");
    }

    private static Activity member(int seconds, long unlistedMax, List<Activity.Entry> entries) {
        Activity.Table prefixes = new Activity.Table(entries, 100, 1000, unlistedMax);
        return new Activity(
                seconds, Duration.ofSeconds(seconds), Duration.ZERO, prefixes, EMPTY, EMPTY);
    }

    private static Activity.Entry entry(String prefix, long count, long error) {
        var subject =
                new Activity.Subject(ByteString.copyFromUtf8(prefix), ByteString.EMPTY, "", "", "");
        return new Activity.Entry(subject, count, 10 * count, error);
    }
}
