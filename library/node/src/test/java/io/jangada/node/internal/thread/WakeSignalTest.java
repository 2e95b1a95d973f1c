package io.jangada.node.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WakeSignalTest {
    private final WakeSignal signal = new WakeSignal();
    private int wakes;

    @BeforeEach
    void arm() {
        assertThat(signal.arm(() -> wakes++)).isTrue();
    }

    @Test
    void defersWakeUpToEndOfTurn() {
        signal.defer();
        signal.run();
        assertThat(wakes).isZero();
        signal.resume();
        assertThat(wakes).isOne();
    }

    @Test
    void turnWithoutSignalWakesNothingAndEndsDeferral() {
        signal.defer();
        signal.resume();
        assertThat(wakes).isZero();
        signal.run();
        assertThat(wakes).isOne();
    }
}
