package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.WritePauseTracker;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

final class FailoverBenchTest {
    private final WritePauseTracker gap = new WritePauseTracker();

    private void acknowledged(long... millis) {
        for (long each : millis) {
            gap.recordAcknowledgement(TimeUnit.MILLISECONDS.toNanos(each));
        }
    }

    @Test
    void tracksLongestPauseAcrossAllClients() {
        gap.begin(0);
        acknowledged(10, 15, 1215, 1300);

        assertThat(gap.takeLongestMillis()).isEqualTo(1200);
        assertThat(gap.count()).isEqualTo(4);
    }

    @Test
    void countsPauseInProgressFromItsStart() {
        gap.begin(0);
        acknowledged(500);
        assertThat(gap.takeLongestMillis()).isEqualTo(500);
        acknowledged(800, 900);

        assertThat(gap.takeLongestMillis()).isEqualTo(300);
        assertThat(gap.takeLongestMillis()).isZero();
    }

    @Test
    void ignoresTimeBeforeLoadStarts() {
        acknowledged(500);
        gap.begin(TimeUnit.MILLISECONDS.toNanos(9000));
        acknowledged(9020);

        assertThat(gap.takeLongestMillis()).isEqualTo(20);
    }

    @Test
    void outOfOrderAcknowledgementCreatesNoPause() {
        gap.begin(0);
        acknowledged(30, 20, 40);

        assertThat(gap.takeLongestMillis()).isEqualTo(30);
    }
}
