package io.jangada.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class CatchUpReporterTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<Long> reports = new ArrayList<>();
    private long nowNanos;
    private long sourceRevision;
    private final CatchUpReporter reporter =
            new CatchUpReporter(() -> nowNanos, () -> sourceRevision, reports::add);

    @Test
    void reportsOnceUnderLoadWhenLessThanASecondBehind() throws InterruptedException {
        sourceRevision = 100;
        reporter.afterChanges(10);
        nowNanos += 5 * SECOND;
        sourceRevision = 120;
        reporter.afterChanges(100);
        nowNanos += SECOND / 2;
        sourceRevision = 122;
        reporter.afterChanges(119);
        assertThat(reports).isEmpty();

        reporter.afterChanges(120);
        reporter.afterChanges(122);
        assertThat(reports).containsExactly(120L);
    }

    @Test
    void reportsAgainAfterLaterChangesButAtMostEveryFiveSeconds() throws InterruptedException {
        sourceRevision = 10;
        reporter.afterChanges(10);
        sourceRevision = 11;
        reporter.afterChanges(11);
        nowNanos += 4 * SECOND;
        assertThat(reporter.afterQuiet(11)).isFalse();
        assertThat(reports).containsExactly(10L);

        for (int i = 0; i < 10; i++) {
            nowNanos += SECOND;
            assertThat(reporter.afterQuiet(11)).isFalse();
        }
        assertThat(reports).containsExactly(10L, 11L);
    }

    @Test
    void needsProgressNotificationIfTheSourceIsAhead() throws InterruptedException {
        sourceRevision = 20;
        assertThat(reporter.afterQuiet(10)).isFalse();
        assertThat(reporter.afterQuiet(10)).isTrue();
        reporter.afterChanges(11);
        reporter.afterProgress(11, 20);
        assertThat(reporter.afterQuiet(11)).isFalse();
        assertThat(reporter.afterQuiet(11)).isTrue();
        assertThat(reports).isEmpty();

        reporter.afterProgress(11, 20);
        assertThat(reports).containsExactly(20L);
    }
}
