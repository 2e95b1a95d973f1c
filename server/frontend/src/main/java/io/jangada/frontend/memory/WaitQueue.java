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
 * The reservations that wait for one {@link Quota}. Guarded by the account's lock.
 *
 * <p>They are served in the order of arrival. That order alone would let a crowd of stalled clients
 * starve all others, because a stall shows only seconds after the grant. A few other orders of the
 * same waiters therefore share the memory equally with it: the order whose grants hold least goes
 * next. Stalled grants keep their order's share filled, while prompt ones return it at once.
 */
final class WaitQueue {
    /** A holder that keeps its memory for this long may have stalled. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long PROMPT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** A waiter may pass one that does not fit and is this many times as large. */
    static final int PASSING_DIVISOR = 4;

    /**
     * @param heldBytes what the reservation already holds of this quota
     * @param demandBytes what its client has queued, up to this waiter, since it had no waiter
     */
    record Waiter(
            Quota quota,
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

        /** Orders that hold the same take turns. */
        private long lastTurn;

        private Order(SequencedSet<Waiter> waiters) {
            this.waiters = waiters;
        }

        private boolean precedes(Order other) {
            return heldBytes == other.heldBytes
                    ? lastTurn < other.lastTurn
                    : heldBytes < other.heldBytes;
        }
    }

    private final Order oldest;

    /** Small messages, and clients with few of them, come first. */
    private final Order lightest;

    /** Waiters whose clients have just shown that they send or read. */
    private final Order prompt;

    /** Lets a new call pass a long queue, while holders are slow. */
    private final Order newest;

    /** Waiters that hold memory go before all others, so that they release it. */
    private final Order growing;

    /** Serves one small waiter at a time beside a large one that does not fit yet. */
    private final Order passing;

    private final Map<ClientMemory, SequencedSet<Waiter>> byClient = new HashMap<>();

    /** Whether a holder was slow since the queue was last empty. */
    private boolean congested;

    /** For how long prompt clients may go on, so that they get as much time as a slow one took. */
    private long promptNanos;

    private long turns;
    private int urgentWaiters;
    private long heldBytes;
    private long arrivals;

    WaitQueue() {
        Comparator<Waiter> byDemand =
                Comparator.comparingLong(Waiter::demandBytes).thenComparingLong(Waiter::arrival);
        oldest = new Order(new LinkedHashSet<>());
        lightest = new Order(new TreeSet<>(byDemand));
        prompt = new Order(new LinkedHashSet<>());
        newest = new Order(oldest.waiters.reversed());
        growing = new Order(new LinkedHashSet<>());
        passing = new Order(lightest.waiters);
    }

    int size() {
        return oldest.waiters.size();
    }

    /** Returns what the waiters hold of the quota, and will not release before they are served. */
    long heldBytes() {
        return heldBytes;
    }

    boolean hasUrgentWaiter() {
        return urgentWaiters > 0;
    }

    boolean hasClientBesides(@Nullable ClientMemory ignored) {
        return byClient.size() > (byClient.containsKey(ignored) ? 1 : 0);
    }

    Waiter add(Quota quota, Reservation reservation, long bytes, Runnable onGranted) {
        SequencedSet<Waiter> own =
                byClient.computeIfAbsent(reservation.client, _ -> new LinkedHashSet<>());
        long demand = bytes + (own.isEmpty() ? 0 : own.getLast().demandBytes());
        long held = reservation.bytesIn(quota);
        Waiter waiter = new Waiter(quota, reservation, bytes, held, demand, arrivals++, onGranted);
        own.add(waiter);
        oldest.waiters.add(waiter);
        lightest.waiters.add(waiter);
        if (held > 0) {
            growing.waiters.add(waiter);
        }
        urgentWaiters += reservation.urgent ? 1 : 0;
        heldBytes += held;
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
        urgentWaiters -= waiter.reservation().urgent ? 1 : 0;
        heldBytes -= waiter.heldBytes();
        congested &= size() > 0;
    }

    void expedite(Waiter waiter) {
        prompt.waiters.add(waiter);
    }

    /** Learns from how long a holder has kept its memory. */
    void onReleased(Reservation holder, long nowNanos) {
        long heldNanos = nowNanos - holder.resizedNanos;
        if (heldNanos >= SLOW_NANOS) {
            congested = size() > 0;
            promptNanos = Math.min(heldNanos, PROMPT_NANOS_MAX);
        } else if (congested && byClient.containsKey(holder.client)) {
            promptNanos -= heldNanos;
            byClient.get(holder.client).stream()
                    .filter(waiter -> !prompt.waiters.contains(waiter))
                    .findFirst()
                    .ifPresent(this::expedite);
        }
    }

    /** Returns the order whose first waiter is to be served now, or null. */
    @Nullable Order next(Predicate<Waiter> fits) {
        if (size() == 0) {
            return null;
        }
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

    /** Call this when the first waiter of {@code order} has got its bytes. */
    void onServed(Order order, Reservation reservation) {
        order.lastTurn = ++turns;
        if (reservation.servedBy == null) {
            reservation.servedBy = order;
            order.heldBytes += reservation.bytes;
        }
    }

    private Order orderThatHoldsLeast() {
        Order least = congested && !oldest.precedes(newest) ? newest : oldest;
        if (!lightest.waiters.getFirst().equals(oldest.waiters.getFirst())
                && lightest.precedes(least)) {
            least = lightest;
        }
        boolean hasTime = promptNanos > 0 && (urgentWaiters == 0 || prompt.lastTurn < turns);
        if (!prompt.waiters.isEmpty()
                && (!least.precedes(prompt) || (hasTime && prompt.heldBytes == least.heldBytes))) {
            least = prompt;
        }
        return least;
    }
}
