package io.jangada.node.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests deferred wake-ups with a thread that would otherwise wait for an hour. */
final class WakeSignalTest {
    private static final Duration A_WHILE = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final WakeSignal signal = new WakeSignal();
    private final CompletableFuture<Boolean> woken = new CompletableFuture<>();

    @BeforeEach
    void startWaiter() {
        Thread thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            signal.await(TimeUnit.HOURS.toNanos(1));
                            woken.complete(true);
                        });
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
    }

    @Test
    void defersWakeUpToEndOfTurn() {
        signal.defer();
        signal.run();
        assertThat(woken).failsWithin(A_WHILE);
        signal.resume();
        assertThat(woken).succeedsWithin(LONG);
    }

    @Test
    void turnWithoutSignalWakesNothingAndEndsDeferral() {
        signal.defer();
        signal.resume();
        assertThat(woken).failsWithin(A_WHILE);
        signal.run();
        assertThat(woken).succeedsWithin(LONG);
    }
}
