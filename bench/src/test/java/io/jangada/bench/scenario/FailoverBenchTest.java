package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.bench.load.WritePauseTracker;
import io.jangada.bench.scenario.FailoverBench.FailoverPauses;

import org.junit.jupiter.api.Test;

import java.util.List;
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

    @Test
    void tableShowsKillElectionAndRejoinForEachProduct() {
        FailoverBench.FailoverResult result =
                new FailoverBench.FailoverResult(
                        List.of(
                                new FailoverPauses(1200, 1100, 10),
                                new FailoverPauses(1400, 1300, 30),
                                new FailoverPauses(1000, 900, 20)),
                        List.of(
                                new FailoverPauses(1500, 1400, 40),
                                new FailoverPauses(2500, 2200, 60)),
                        1000);

        assertThat(result.table().lines().map(line -> line.strip().split("\\s{2,}", -1)))
                .containsExactly(
                        new String[] {"longest time without an acknowledgement"},
                        new String[] {
                            "rounds", "median ms", "p90 ms", "max ms", "median in timeouts"
                        },
                        new String[] {
                            "leader killed", "jangada", "3", "1200", "1400", "1400", "1.20"
                        },
                        new String[] {"etcd", "2", "2000", "2500", "2500", "2.00"},
                        new String[] {
                            "until a new leader", "jangada", "3", "1100", "1300", "1300", "1.10"
                        },
                        new String[] {"etcd", "2", "1800", "2200", "2200", "1.80"},
                        new String[] {
                            "old leader rejoins", "jangada", "3", "20", "30", "30", "0.02"
                        },
                        new String[] {"etcd", "2", "50", "60", "60", "0.05"});
    }
}
