package io.jangada.node.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TimerLoadTest {
    private static final long SECOND = 1_000_000_000;

    private final TimerLoad load = new TimerLoad();

    @Test
    void slowsTimersWithTheNumberOfAwakeMembers() {
        load.addAwake(39);
        assertThat(load.slowdown(true, SECOND)).isOne();
        load.addAwake(961);
        assertThat(load.slowdown(true, SECOND)).isEqualTo(50);
        assertThat(load.slowdown(false, SECOND)).as("the last election of many").isOne();
        load.addLeaderless(1000);
        assertThat(load.slowdown(false, SECOND)).isEqualTo(6);
        load.addAwake(9000);
        assertThat(load.slowdown(true, SECOND)).isEqualTo(128);
    }

    @Test
    void slowsTimersAfterALongWaitAndRecovers() {
        load.observeWait(SECOND, 0);
        assertThat(load.slowdown(false, SECOND)).isEqualTo(20);
        load.observeWait(0, SECOND);
        assertThat(load.slowdown(false, SECOND)).isEqualTo(10);
        load.observeWait(0, 4 * SECOND);
        assertThat(load.slowdown(false, SECOND)).isOne();
    }
}
