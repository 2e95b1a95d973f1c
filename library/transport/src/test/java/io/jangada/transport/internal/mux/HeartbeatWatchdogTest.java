package io.jangada.transport.internal.mux;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

final class HeartbeatWatchdogTest {
    @Test
    void queuesOneTaskAtATimeWhileTicksAreLate() {
        List<Runnable> tasks = new ArrayList<>();
        AtomicInteger sent = new AtomicInteger();
        HeartbeatWatchdog watchdog = new HeartbeatWatchdog(tasks::add, sent::incrementAndGet);
        watchdog.onTick();
        watchdog.check();
        assertThat(tasks).isEmpty();

        for (int round = 0; round < 2; round++) {
            watchdog.check();
            watchdog.check();
            assertThat(tasks).hasSize(1);
            tasks.removeFirst().run();
        }
        assertThat(sent).hasValue(2);
    }
}
