package io.jangada.rocksdb;

import static io.jangada.rocksdb.EnginePoller.ACTIVE_MILLIS;
import static io.jangada.rocksdb.EnginePoller.ACTIVE_POLLS;
import static io.jangada.rocksdb.EnginePoller.IDLE_MILLIS;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

final class EnginePollerTest {
    /** Records the periods, and leaves it to the test to run the task. */
    private static final class ManualExecutor extends ScheduledThreadPoolExecutor {
        final List<Long> periods = new ArrayList<>();
        private Runnable task = () -> {};

        ManualExecutor() {
            super(1);
            setRemoveOnCancelPolicy(true);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(
                Runnable next, long first, long period, TimeUnit unit) {
            task = next;
            periods.add(unit.toMillis(period));
            return super.scheduleWithFixedDelay(next, 1, 1, TimeUnit.DAYS);
        }

        void poll(int times) {
            for (int i = 0; i < times; i++) {
                task.run();
            }
        }
    }

    @Test
    void pollsRarelyOnlyWhileTheEngineIsIdle() {
        try (ManualExecutor executor = new ManualExecutor()) {
            EnginePoller poller = new EnginePoller(executor, () -> {});
            poller.start();
            executor.poll(ACTIVE_POLLS - 1);
            poller.onActivity();
            executor.poll(ACTIVE_POLLS - 1);
            assertThat(executor.periods).containsExactly(ACTIVE_MILLIS);

            executor.poll(3);
            poller.onActivity();
            poller.onActivity();
            assertThat(executor.periods).containsExactly(ACTIVE_MILLIS, IDLE_MILLIS, ACTIVE_MILLIS);
            assertThat(executor.getQueue()).hasSize(1);
        }
    }
}
