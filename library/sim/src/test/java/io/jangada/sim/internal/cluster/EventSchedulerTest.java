package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Tests the order of events in virtual time. */
final class EventSchedulerTest {
    private record Due(long time, int number) {}

    /** The reference is a list sorted by time, and then by the order of scheduling. */
    @Test
    void runsEventsInTimeOrder() {
        KeyedRandom choice = KeyedRandom.of(1, "agenda", 0);
        EventScheduler queue = new EventScheduler();
        List<Due> expected = new ArrayList<>();
        List<Due> happened = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            Due due = new Due(choice.below(1_000), i);
            expected.add(due);
            queue.at(
                    due.time(),
                    () -> {
                        assertThat(queue.now()).isEqualTo(due.time());
                        happened.add(due);
                    });
        }
        expected.sort(Comparator.comparingLong(Due::time).thenComparingInt(Due::number));
        while (queue.step(Long.MAX_VALUE - 1)) {}
        assertThat(happened).isEqualTo(expected);
        assertThat(queue.events()).isEqualTo(5_000);
    }

    @Test
    void keepsFutureEventsAndRunsOverdueOnesNow() {
        EventScheduler queue = new EventScheduler();
        List<Long> times = new ArrayList<>();
        queue.at(10, () -> queue.at(5, () -> times.add(queue.now())));
        queue.at(20, () -> times.add(queue.now()));
        while (queue.step(15)) {}
        assertThat(times).containsExactly(10L);
        assertThat(queue.now()).isEqualTo(15);
        assertThat(queue.step(20)).isTrue();
        assertThat(times).containsExactly(10L, 20L);
    }
}
