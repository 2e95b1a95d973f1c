package io.jangada.frontend.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Simulates a minute of clients that wait for one lane, of which most stall. Each test has a load
 * under which prompt clients starve without one of the rules of {@link Lane}.
 */
final class WaitingSimulationTest {
    private static final long KIB = 1 << 10;
    private static final long END_MILLIS = 60_000;
    private static final long STALL_MILLIS = 3000;
    private static final long PROMPT_MILLIS = 50;

    private record Event(long millis, long number, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::millis).thenComparingLong(Event::number));
    private long eventCount;
    private long nowMillis;
    private final MemoryAccount account =
            new MemoryAccount(100 << 20, "", () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

    /** Calls of one size and speed. */
    private final class Calls {
        private final MemoryKind kind;
        private final long bytes;
        private final long holdMillis;

        /** The connection of all calls, or null if each has its own. */
        private @Nullable ClientMemory connection;

        private boolean expedited;
        private final List<Long> waitingSinceMillis = new ArrayList<>();
        private long longestWaitMillis;

        Calls(MemoryKind kind, long bytes, long holdMillis) {
            this.kind = kind;
            this.bytes = bytes;
            this.holdMillis = holdMillis;
        }

        Calls startAt(long millis, int count) {
            for (int i = 0; i < count; i++) {
                schedule(millis, this::start);
            }
            return this;
        }

        Calls startEvery(long periodMillis, int count) {
            for (long millis = 5000; millis < END_MILLIS; millis += periodMillis) {
                startAt(millis, count);
            }
            return this;
        }

        private void start() {
            Long since = nowMillis;
            waitingSinceMillis.add(since);
            Reservation reservation =
                    (connection == null ? account.newClient() : connection).newReservation(kind);
            Runnable onGranted =
                    () -> {
                        waitingSinceMillis.remove(since);
                        longestWaitMillis = Math.max(longestWaitMillis, nowMillis - since);
                        schedule(nowMillis + holdMillis, reservation::close);
                    };
            if (reservation.resizeOrWait(bytes, onGranted)) {
                onGranted.run();
            } else if (expedited) {
                reservation.expedite();
            }
        }
    }

    private void schedule(long millis, Runnable action) {
        events.add(new Event(millis, eventCount++, action));
    }

    /** Runs the simulation. A call that still waits at the end counts with its wait so far. */
    private long longestWaitMillis(Calls calls) {
        for (Event next = events.poll();
                next != null && next.millis < END_MILLIS;
                next = events.poll()) {
            nowMillis = next.millis;
            next.action.run();
        }
        List<Long> waiting = calls.waitingSinceMillis;
        return Math.max(
                calls.longestWaitMillis, waiting.isEmpty() ? 0 : END_MILLIS - waiting.getFirst());
    }

    private Calls stalled(MemoryKind kind) {
        return new Calls(kind, 1024 * KIB, STALL_MILLIS);
    }

    @Test
    void smallerCallsPassAFlood() {
        stalled(MemoryKind.UPLOADS).startAt(0, 100).startEvery(50, 1);
        Calls smaller = new Calls(MemoryKind.UPLOADS, 100 * KIB, PROMPT_MILLIS).startEvery(500, 1);
        assertThat(longestWaitMillis(smaller)).isLessThanOrEqualTo(2 * STALL_MILLIS);
    }

    @Test
    void newUploadsPassStalledOnesThatWait() {
        stalled(MemoryKind.UPLOADS).startAt(0, 500);
        Calls bursts =
                new Calls(MemoryKind.UPLOADS, 1536 * KIB, PROMPT_MILLIS).startEvery(10_000, 40);
        assertThat(longestWaitMillis(bursts)).isLessThanOrEqualTo(2 * STALL_MILLIS);
    }

    @Test
    void promptReaderWithManyCallsIsServed() {
        stalled(MemoryKind.RESPONSES).startAt(0, 500).startEvery(50, 1);
        Calls reader = new Calls(MemoryKind.RESPONSES, 512 * KIB, PROMPT_MILLIS).startAt(5000, 40);
        reader.connection = account.newClient();
        assertThat(longestWaitMillis(reader)).isLessThanOrEqualTo(4 * STALL_MILLIS);
    }

    @Test
    void largeCallIsServedAmongSmallerNewcomers() {
        stalled(MemoryKind.RESPONSES).startAt(0, 100).startEvery(20, 1);
        Calls large = new Calls(MemoryKind.RESPONSES, 4096 * KIB, PROMPT_MILLIS).startAt(1000, 1);
        assertThat(longestWaitMillis(large)).isLessThanOrEqualTo(6 * STALL_MILLIS);
    }

    @Test
    void expeditingServesAWatcherThatHasReadItsEvents() {
        stalled(MemoryKind.EVENTS).startAt(0, 500);
        Calls watcher = new Calls(MemoryKind.EVENTS, 1024 * KIB, PROMPT_MILLIS).startEvery(5000, 1);
        watcher.expedited = true;
        assertThat(longestWaitMillis(watcher)).isLessThanOrEqualTo(2 * STALL_MILLIS);
    }
}
