package io.jangada.node.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ApplyStageTest {
    private static final long TIMEOUT = 10;

    private final ApplyStage monitor = new ApplyStage(TIMEOUT);

    private void run(long ticks, long readyIndex, long appliedIndex) {
        for (long i = 0; i < ticks; i++) {
            monitor.update(1, readyIndex, appliedIndex);
        }
    }

    @Test
    void steadyShortBacklogIsNotBehind() {
        for (long applied = 0; applied < 100; applied++) {
            run(1, applied + TIMEOUT - 1, applied);
            assertThat(monitor.isBehind()).isFalse();
        }
    }

    @Test
    void steadyLongBacklogStaysBehindButIsNotStuck() {
        for (long applied = 0; applied < 100; applied++) {
            run(1, applied + 2 * TIMEOUT, applied);
            assertThat(monitor.isBehind()).isEqualTo(applied >= TIMEOUT);
            assertThat(monitor.isStuck()).isFalse();
        }
        run(1, 200, 200);
        assertThat(monitor.isBehind()).isFalse();
    }

    @Test
    void endlessTurnIsStuckEvenWithEverythingApplied() {
        monitor.onTurnStarted();
        run(6 * TIMEOUT, 7, 7);
        assertThat(monitor.isBehind()).isTrue();
        assertThat(monitor.isStuck()).isTrue();
        monitor.onTurnEnded();
        run(1, 7, 7);
        assertThat(monitor.isBehind()).isFalse();
    }

    @Test
    void reportsStallAtDoublingIntervalsAndItsEnd() {
        List<String> events = new ArrayList<>();
        StallReporter reporter = new StallReporter();
        var listener =
                new ProgressMonitor.Listener() {
                    @Override
                    public void stalled(Stall stall) {
                        events.add("stuck " + stall.nanos());
                    }

                    @Override
                    public void resumed(Stall stall) {
                        events.add("resumed " + stall.nanos());
                    }
                };
        for (int tick = 0; tick < 60 * TIMEOUT; tick++) {
            run(1, 1, tick < 30 * TIMEOUT ? 0 : 1);
            reporter.update(monitor.stall(false), listener);
        }
        assertThat(events).containsExactly("stuck 50", "stuck 100", "stuck 200", "resumed 300");
    }
}
