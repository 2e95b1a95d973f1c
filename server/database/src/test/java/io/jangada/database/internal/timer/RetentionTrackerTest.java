package io.jangada.database.internal.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Histories;
import io.jangada.kv.History;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** The revisions that auto-compaction chooses in periodic and revision mode. */
final class RetentionTrackerTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    /** With one revision per minute, compaction removes those that are more than an hour old. */
    @Test
    void periodicModeKeepsOneHourOfHistory() {
        RetentionTracker hour = new RetentionTracker(new AutoCompaction.Time(Duration.ofHours(1)));
        assertThat(hour.checkInterval()).isEqualTo(Duration.ofMinutes(6));
        for (int minute = 0; minute < 60; minute += 6) {
            assertThat(hour.nextCompactRevision(minute * MINUTE, 100 + minute, -1, Histories.NONE))
                    .isZero();
        }
        assertThat(hour.nextCompactRevision(60 * MINUTE, 160, -1, Histories.NONE)).isEqualTo(100);
        assertThat(hour.nextCompactRevision(66 * MINUTE, 166, 100, Histories.NONE)).isEqualTo(106);
        assertThat(hour.nextCompactRevision(66 * MINUTE, 166, 106, Histories.NONE)).isZero();
        assertThat(hour.nextCompactRevision(600 * MINUTE, 167, 106, Histories.NONE)).isEqualTo(166);
    }

    @Test
    void skipsASampleThatAForkHasLost() {
        RetentionTracker hour = new RetentionTracker(new AutoCompaction.Time(Duration.ofHours(1)));
        Histories forked =
                Histories.NONE.with(new History(1, 0, 1, 40, 900, History.Cause.FORCED, 0));

        assertThat(hour.nextCompactRevision(0, 41, -1, Histories.NONE)).isZero();
        assertThat(hour.nextCompactRevision(60 * MINUTE, 901, -1, forked)).isZero();
        assertThat(hour.nextCompactRevision(120 * MINUTE, 902, -1, forked)).isEqualTo(901);
    }

    @Test
    void checkIntervalIsTenthOfPeriodUpToSixMinutes() {
        assertThat(
                        new RetentionTracker(new AutoCompaction.Time(Duration.ofDays(3)))
                                .checkInterval())
                .isEqualTo(Duration.ofMinutes(6));
        assertThat(
                        new RetentionTracker(new AutoCompaction.Time(Duration.ofMinutes(5)))
                                .checkInterval())
                .isEqualTo(Duration.ofSeconds(30));
    }

    @Test
    void revisionModeKeepsLastRevisions() {
        RetentionTracker some = new RetentionTracker(new AutoCompaction.Revisions(1000));
        assertThat(some.nextCompactRevision(0, 900, -1, Histories.NONE)).isZero();
        assertThat(some.nextCompactRevision(1, 1500, -1, Histories.NONE)).isEqualTo(500);
        assertThat(some.nextCompactRevision(2, 1500, -1, Histories.NONE))
                .as("a failed compaction is due again")
                .isEqualTo(500);
        assertThat(some.nextCompactRevision(2, 1500, 500, Histories.NONE)).isZero();
        assertThat(some.nextCompactRevision(3, 1501, 500, Histories.NONE)).isEqualTo(501);
    }
}
