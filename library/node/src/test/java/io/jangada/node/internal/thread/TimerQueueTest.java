package io.jangada.node.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class TimerQueueTest {
    private long now = Long.MAX_VALUE - 15;
    private final TimerQueue timers = new TimerQueue(() -> now, () -> {});
    private final List<String> fired = new ArrayList<>();

    @Test
    void firesEachDeadlineOnceAtItsEarliestTime() {
        var first = timers.newDeadline(() -> fired.add("first"));
        timers.newDeadline(() -> fired.add("second")).fireWithin(20);
        first.fireWithin(30);
        first.fireWithin(10);
        first.fireWithin(40);
        assertThat(timers.doWork()).isFalse();
        assertThat(timers.patience(100)).isEqualTo(10);

        now += 50;

        assertThat(List.of(timers.doWork(), timers.doWork(), timers.doWork()))
                .containsExactly(true, true, false);
        assertThat(fired).containsExactly("first", "second");
    }

    @Test
    void keepsNoCancelledOrEndlessDeadline() {
        var deadline = timers.newDeadline(() -> {});
        deadline.fireWithin(10);
        deadline.cancel();
        now += 5;
        deadline.fireWithin(Long.MAX_VALUE - 1);

        assertThat(timers.patience(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }
}
