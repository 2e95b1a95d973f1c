package io.jangada.standby.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.standby.state.SourceMark;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;

final class SourceLossDetectorTest {
    private final SourceLossDetector detector = new SourceLossDetector();
    private boolean isExpecting = true;
    private SourceMark mark = SourceMark.of(1, 1);
    private long revision = 1;
    private long second = 1000;

    /** Returns for how many of these seconds the source was lost. */
    private int pass(int seconds) {
        int lost = 0;
        for (int i = 0; i < seconds; i++) {
            detector.update(isExpecting, mark, revision, TimeUnit.SECONDS.toNanos(second++));
            lost += detector.isLost() ? 1 : 0;
        }
        return lost;
    }

    /** Like {@link #pass}, with a mark every 5 s. The functions give a revision for each second. */
    private int follow(int seconds, LongUnaryOperator source, LongUnaryOperator store) {
        int lost = 0;
        for (int i = 0; i < seconds; i++) {
            if (i % 5 == 0) {
                // The leader's clock is far from this member's, and runs backwards.
                mark = SourceMark.of(1, source.applyAsLong(second)).withSyncedMillis(-second);
            }
            revision = store.applyAsLong(second);
            lost += pass(1);
        }
        return lost;
    }

    @Test
    void idleSourceIsLostOnlyWhileItsMarksStayAway() {
        assertThat(follow(60, _ -> 1, _ -> 1)).isZero();
        assertThat(pass(15)).isZero();
        assertThat(pass(30)).isEqualTo(30);

        assertThat(follow(60, _ -> 1, _ -> 1)).isOne();
    }

    @Test
    void toleratesAGapAndASmallLag() {
        assertThat(follow(60, now -> now, now -> now - 2)).isZero();
        assertThat(pass(12)).isZero();
        assertThat(follow(60, now -> now, now -> now - 2)).isZero();
    }

    @Test
    void storeThatStaysFarBehindHasLostItsSourceDespiteNewMarks() {
        assertThat(follow(120, now -> now, now -> now - 25)).isEqualTo(100);

        assertThat(follow(3, now -> now, now -> now)).isLessThan(3);
        assertThat(detector.isLost()).isFalse();
    }

    @Test
    void beginsAnewWhenTheClusterBecomesAStandby() {
        assertThat(pass(30)).isEqualTo(10);
        isExpecting = false;
        assertThat(pass(30)).isZero();
        isExpecting = true;
        assertThat(pass(30)).isEqualTo(10);
    }

    @Test
    void recoversWithANewSourceOfALowerRevision() {
        assertThat(follow(30, _ -> 100, _ -> 1)).isEqualTo(10);

        assertThat(follow(60, _ -> 50, _ -> 50)).isOne();
    }
}
