package io.jangada.node.internal.progress;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ApplyMonitorTest {
    private static final long TIMEOUT = 10;

    private final ApplyMonitor monitor = new ApplyMonitor(TIMEOUT, 0);
    private long now;

    private void run(long ticks, long readyIndex, long appliedIndex) {
        for (long i = 0; i < ticks; i++) {
            monitor.update(++now, readyIndex, appliedIndex, true);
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
    void pauseOfProcessIsNoStall() {
        run(1, 8, 7);
        now += 100 * TIMEOUT;
        run(1, 8, 7);
        assertThat(monitor.isBehind()).isFalse();
    }

    @Test
    void reportsStallAtDoublingIntervalsAndItsEnd() {
        List<String> events = new ArrayList<>();
        monitor.setListener(
                new ApplyMonitor.Listener() {
                    @Override
                    public void stuck(long appliedIndex, long stalledNanos) {
                        events.add("stuck " + stalledNanos);
                    }

                    @Override
                    public void resumed(long stalledNanos) {
                        events.add("resumed " + stalledNanos);
                    }
                });
        run(30 * TIMEOUT, 1, 0);
        run(30 * TIMEOUT, 1, 1);
        assertThat(events).containsExactly("stuck 50", "stuck 100", "stuck 200", "resumed 300");
    }
}
