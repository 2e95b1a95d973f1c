package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The small or the large reservations of one kind: what they hold, and which of them goes next.
 * Guarded by the account's lock.
 *
 * <p>The order of arrival alone would let a crowd of stalled clients starve all others, because a
 * stall shows only seconds after the grant. A few other orders of the same waiters therefore share
 * the memory with it: the order whose grants hold least goes next. Stalled grants keep their
 * order's share filled, while prompt ones return it at once.
 */
final class Lane {
    /** A holder that keeps its memory this long may have stalled. A refusal counts as long. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A waiter may pass one that does not fit and is this many times as large. */
    static final int PASSING_DIVISOR = 4;

    /**
     * @param heldBytes what the reservation already holds in this lane
     * @param demandBytes what its client has queued, up to this waiter, since it had no waiter
     */
    record Waiter(
            Lane lane,
            Reservation reservation,
            long bytes,
            long heldBytes,
            long demandBytes,
            long arrival,
            Runnable onGranted) {}

    /** One order in which waiters are served. */
    static final class Order {
        final SequencedSet<Waiter> waiters;

        /** What the reservations that it has served still hold. */
        long heldBytes;

        private long lastTurn;

        private Order(SequencedSet<Waiter> waiters) {
            this.waiters = waiters;
        }
    }

    private static final Comparator<Waiter> BY_DEMAND =
            Comparator.comparingLong(Waiter::demandBytes).thenComparingLong(Waiter::arrival);

    final MemoryKind kind;
    final int index;
    final boolean large;
    final long guaranteedBytes;
    long usedBytes;

    /** The part of {@link #usedBytes} beyond the guarantee. */
    long pooledBytes;

    /** The part of {@link #usedBytes} that waiters will not release before they are served. */
    long waitingBytes;

    private final Order oldest = new Order(new LinkedHashSet<>());
    private final Order lightest = new Order(new TreeSet<>(BY_DEMAND));
    private final Order newest = new Order(oldest.waiters.reversed());

    /** Waiters whose clients have just shown that they send or read. */
    private final Order prompt = new Order(new LinkedHashSet<>());

    /** Waiters that hold memory go before all others, so that they release it. */
    private final Order growing = new Order(new LinkedHashSet<>());

    /** Serves one small waiter at a time beside a large one that does not fit yet. */
    private final Order passing = new Order(lightest.waiters);

    private final Map<ClientMemory, SequencedSet<Waiter>> byClient = new HashMap<>();

    /** Whether a holder was slow since the queue was last empty. */
    private boolean congested;

    /** Prompt clients get as much time as the last slow holder took, unless a client has joined. */
    private long promptNanos;

    private boolean hasNewClient;
    private long turns;
    private long arrivals;

    private @Nullable ClientMemory lastRefused;
    private long refusedNanos;

    /** Like {@link #refusedNanos}, for the clients other than {@link #lastRefused}. */
    private long otherRefusedNanos;

    Lane(MemoryKind kind, int index, boolean large, long guaranteedBytes, long nowNanos) {
        this.kind = kind;
        this.index = index;
        this.large = large;
        this.guaranteedBytes = guaranteedBytes;
        this.refusedNanos = nowNanos - SLOW_NANOS;
    }

    int waiterCount() {
        return oldest.waiters.size();
    }

    void onRefused(ClientMemory client, long nowNanos) {
        if (!client.equals(lastRefused)) {
            lastRefused = client;
            otherRefusedNanos = refusedNanos;
        }
        refusedNanos = nowNanos;
    }

    /** Returns whether any client but {@code ignored} waits here or was recently refused. */
    boolean lacksMemory(@Nullable ClientMemory ignored, long nowNanos) {
        boolean ignoresLast = ignored != null && ignored.equals(lastRefused);
        return byClient.size() > (byClient.containsKey(ignored) ? 1 : 0)
                || nowNanos - (ignoresLast ? otherRefusedNanos : refusedNanos) < SLOW_NANOS;
    }

    Waiter add(Reservation reservation, long bytes, Runnable onGranted) {
        SequencedSet<Waiter> own =
                byClient.computeIfAbsent(reservation.client, _ -> new LinkedHashSet<>());
        hasNewClient |= own.isEmpty();
        long demand = bytes + (own.isEmpty() ? 0 : own.getLast().demandBytes());
        long held = reservation.bytesIn(this);
        Waiter waiter = new Waiter(this, reservation, bytes, held, demand, arrivals++, onGranted);
        own.add(waiter);
        oldest.waiters.add(waiter);
        lightest.waiters.add(waiter);
        if (held > 0) {
            growing.waiters.add(waiter);
        }
        waitingBytes += held;
        return waiter;
    }

    void remove(Waiter waiter) {
        ClientMemory client = waiter.reservation().client;
        SequencedSet<Waiter> own = Objects.requireNonNull(byClient.get(client));
        own.remove(waiter);
        if (own.isEmpty()) {
            byClient.remove(client);
        }
        List.of(oldest, lightest, prompt, growing).forEach(order -> order.waiters.remove(waiter));
        waitingBytes -= waiter.heldBytes();
        congested &= waiterCount() > 0;
    }

    void expedite(Waiter waiter) {
        prompt.waiters.add(waiter);
    }

    /** Learns from how long a client has kept its memory. */
    void onReleased(ClientMemory client, long heldNanos) {
        if (heldNanos >= SLOW_NANOS) {
            congested = waiterCount() > 0;
            promptNanos = hasNewClient ? 0 : Math.min(heldNanos, 2 * SLOW_NANOS);
            hasNewClient = false;
        } else if (congested && byClient.containsKey(client)) {
            promptNanos -= heldNanos;
            byClient.get(client).stream()
                    .filter(waiter -> !prompt.waiters.contains(waiter))
                    .findFirst()
                    .ifPresent(this::expedite);
        }
    }

    /** Of a lane with waiters, returns the order whose first is to be served now, or null. */
    @Nullable Order next(Predicate<Waiter> fits) {
        Order due = growing.waiters.isEmpty() ? orderThatHoldsLeast() : growing;
        Waiter first = due.waiters.getFirst();
        if (fits.test(first)) {
            return due;
        }
        Waiter small = passing.waiters.getFirst();
        boolean mayPass =
                passing.heldBytes == 0 && small.bytes() <= first.bytes() / PASSING_DIVISOR;
        return mayPass && fits.test(small) ? passing : null;
    }

    void onServed(Order order) {
        order.lastTurn = ++turns;
    }

    /** Orders that hold the same take turns, and prompt clients get at least every second one. */
    private Order orderThatHoldsLeast() {
        Order least = congested ? lesser(newest, oldest) : oldest;
        if (!lightest.waiters.getFirst().equals(oldest.waiters.getFirst())) {
            least = lesser(least, lightest);
        }
        boolean hasTurn = prompt.lastTurn < turns || (promptNanos > 0 && !hasNewClient);
        boolean isPromptDue =
                prompt.heldBytes == least.heldBytes ? hasTurn : prompt.heldBytes < least.heldBytes;
        return isPromptDue && !prompt.waiters.isEmpty() ? prompt : least;
    }

    /** A prompt waiter has its own order, and takes no turn of another. */
    private Order lesser(Order first, Order second) {
        boolean precedes =
                second.heldBytes == first.heldBytes
                        ? second.lastTurn < first.lastTurn
                        : second.heldBytes < first.heldBytes;
        return precedes && !prompt.waiters.contains(second.waiters.getFirst()) ? second : first;
    }
}
