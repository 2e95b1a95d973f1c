package io.jangada.node.internal.queue;

import static io.jangada.node.internal.queue.RequestWatchdog.PERIOD_NANOS;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.budget.MemoryShare;

import org.junit.jupiter.api.Test;

import java.util.List;

/** The driver gets no turn in these tests, as if the application blocked its thread. */
final class RequestWatchdogTest {
    private static final long FOREVER = Long.MAX_VALUE;

    private long now;
    private int wakes;
    private final PendingReads reads = new PendingReads(16);
    private final RequestWatchdog watchdog =
            new RequestWatchdog(
                    () -> now,
                    () -> 0,
                    3 * PERIOD_NANOS,
                    new PendingProposals<>(16, 1000, MemoryShare.UNLIMITED),
                    reads,
                    new DriverInbox(1, 1, 1, () -> {}, MemoryShare.UNLIMITED),
                    List.of(),
                    () -> wakes++);

    private long sleepAfterTurn() {
        watchdog.doWork();
        return watchdog.patience(FOREVER);
    }

    @Test
    void wakesByTimeOnlyWhileARequestIsPending() {
        assertThat(sleepAfterTurn()).isEqualTo(FOREVER);
        var read = reads.offerWithoutApply();
        watchdog.alert();
        assertThat(wakes).isOne();
        for (; now < 3 * PERIOD_NANOS; now += PERIOD_NANOS) {
            assertThat(sleepAfterTurn()).isEqualTo(PERIOD_NANOS);
        }

        assertThat(sleepAfterTurn()).isEqualTo(FOREVER);
        assertThat(read).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
    }

    @Test
    void streamOfShortRequestsWakesItOnce() {
        watchdog.doWork();
        for (int i = 0; i < 3; i++) {
            watchdog.alert();
            assertThat(sleepAfterTurn()).isEqualTo(PERIOD_NANOS);
        }
        assertThat(wakes).isOne();
    }

    @Test
    void givesAQuietDriverAWholeTimeoutFromTheRequest() {

        watchdog.doWork();
        now += 100 * PERIOD_NANOS;
        var read = reads.offerWithoutApply();
        watchdog.alert();

        watchdog.doWork();
        assertThat(read).isNotDone();
        now += 3 * PERIOD_NANOS;
        watchdog.doWork();
        assertThat(read).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));
    }
}
