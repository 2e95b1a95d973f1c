package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The small or the large reservations of one kind, and those that wait to join them. Guarded by the
 * account's lock.
 *
 * <p>The queue is fair queueing: clients are served equal numbers of bytes, however many
 * reservations each has waiting. A turn advances the virtual time only by one waiter's share of its
 * bytes, so a smaller newcomer does not wait for a whole round.
 *
 * <p>Once a holder has stalled, the waiters may be stalled too, which shows only seconds after each
 * has got its turn. Until the queue is empty, the newest waiters then get every second turn, and
 * further turns while they hold less than half of the lane (adaptive LIFO).
 *
 * <p>Equal bytes are not equal time: a client that stalls holds its memory far longer than one that
 * sends or reads. Once a holder was slow, each prompt one therefore passes a bonus turn to its
 * client's next waiter. Bonus turns may follow each other for as long as the slow holder took,
 * unless a waiter is urgent.
 *
 * <p>Smaller newcomers could pass a waiter for ever. Every ten seconds, the oldest waiter of at
 * least that age thus gets a bonus turn, and passes it to the next if it is prompt (aging).
 */
final class ReservationLane {
    private static final long PROMPT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long BONUS_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long AGING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * A waiting reservation.
     *
     * @param heldBytes what it already holds in this lane
     * @param finishTag the lane's virtual time at which it is due
     */
    record Waiter(
            ReservationLane lane,
            Reservation reservation,
            long bytes,
            long heldBytes,
            long finishTag,
            long arrival,
            long arrivalNanos,
            Runnable onGranted) {}

    /** A client that has waiters in this lane. */
    private static final class WaitingClient {
        int waiters;

        /** The virtual time at which its last waiter is due. */
        long finishTag;
    }

    final MemoryKind kind;
    final int index;
    final boolean large;
    final long guaranteedBytes;

    /** The part of the guarantee that even the kinds that last cannot take. */
    final long floorBytes;

    long usedBytes;

    /** The part of {@link #usedBytes} that was granted in LIFO turns. */
    long lifoBytes;

    private final NavigableSet<Waiter> waiters =
            new TreeSet<>(
                    Comparator.comparingLong(Waiter::finishTag).thenComparingLong(Waiter::arrival));
    private final NavigableSet<Waiter> waitersByArrival =
            new TreeSet<>(Comparator.comparingLong(Waiter::arrival));
    private final Map<ClientMemory, WaitingClient> clients = new HashMap<>();
    private final SequencedSet<Waiter> bonusTurns = new LinkedHashSet<>();
    private boolean bonusEnabled;
    private long bonusNanos;
    private @Nullable Reservation lastAged;
    private long lastAgedNanos;
    private boolean lastTurnWasBonus;
    private boolean lifoEnabled;
    private boolean lastTurnWasLifo;
    private int urgentWaiters;
    private long bytesHeldByWaiters;
    private long virtualTime;
    private long arrivals;

    /** The most waiters since the queue was last empty. */
    private int waitersPeak;

    private @Nullable ClientMemory lastDenied;
    private long contendedUntilNanos;

    /** Like {@link #contendedUntilNanos}, but without the denials of {@link #lastDenied}. */
    private long contendedByOthersUntilNanos;

    ReservationLane(
            MemoryKind kind, boolean large, long guaranteedBytes, long floorBytes, long nowNanos) {
        this.kind = kind;
        this.index = indexOf(kind, large);
        this.large = large;
        this.guaranteedBytes = guaranteedBytes;
        this.floorBytes = floorBytes;
        this.contendedUntilNanos = nowNanos;
        this.lastAgedNanos = nowNanos;
    }

    @SuppressWarnings("EnumOrdinal") // The index is never stored.
    static int indexOf(MemoryKind kind, boolean large) {
        return 2 * kind.ordinal() + (large ? 0 : 1);
    }

    long borrowedBytes() {
        return Math.max(0, usedBytes - guaranteedBytes);
    }

    long bytesAboveFloor() {
        return Math.max(0, usedBytes - floorBytes);
    }

    /** Returns the bytes whose holders do not wait here, and so will release them. */
    long activeBytes() {
        return usedBytes - bytesHeldByWaiters;
    }

    int waiterCount() {
        return waiters.size();
    }

    /** Marks the lane as contended, because a client was refused or gave up waiting. */
    void onDenied(ClientMemory client, long untilNanos) {
        if (!client.equals(lastDenied)) {
            lastDenied = client;
            contendedByOthersUntilNanos = contendedUntilNanos;
        }
        contendedUntilNanos = untilNanos;
    }

    /** Returns whether any client but {@code ignored} waits here or was recently denied. */
    boolean lacksMemory(@Nullable ClientMemory ignored, long nowNanos) {
        boolean othersWait = clients.size() > (clients.containsKey(ignored) ? 1 : 0);
        boolean ignoresLast = ignored != null && ignored.equals(lastDenied);
        long untilNanos = ignoresLast ? contendedByOthersUntilNanos : contendedUntilNanos;
        return othersWait || nowNanos - untilNanos < 0;
    }

    boolean hasUrgentWaiter() {
        return urgentWaiters > 0;
    }

    void onHolderStalled() {
        lifoEnabled = !waiters.isEmpty();
    }

    void onReleased(Reservation holder, long nowNanos) {
        ClientMemory client = holder.client;
        long heldNanos = nowNanos - holder.resizedNanos;
        age(holder.equals(lastAged) && heldNanos <= PROMPT_NANOS_MAX, nowNanos);
        if (heldNanos > PROMPT_NANOS_MAX) {
            bonusEnabled = !waiters.isEmpty();
            bonusNanos = Math.min(heldNanos, BONUS_NANOS_MAX);
        } else if (bonusEnabled && clients.containsKey(client)) {
            bonusNanos -= heldNanos;
            waitersByArrival.stream()
                    .filter(each ->
                            each.reservation().client.equals(client) && !bonusTurns.contains(each))
                    .findFirst()
                    .ifPresent(bonusTurns::add);
        }
    }

    private void age(boolean passedOn, long nowNanos) {
        if (!waiters.isEmpty()
                && (passedOn || nowNanos - lastAgedNanos >= AGING_NANOS)
                && nowNanos - waitersByArrival.first().arrivalNanos() >= AGING_NANOS) {
            bonusTurns.addFirst(waitersByArrival.first());
            lastAged = waitersByArrival.first().reservation();
            lastAgedNanos = nowNanos;
        }
    }

    /** Begun responses go first, because they hold memory while they wait. */
    private boolean isBonusTurn() {
        boolean due = !lastTurnWasBonus || (bonusNanos > 0 && urgentWaiters == 0);
        return due && !bonusTurns.isEmpty() && bytesHeldByWaiters == 0;
    }

    boolean isLifoTurn() {
        return lifoEnabled && !isBonusTurn() && (!lastTurnWasLifo || lifoBytes < usedBytes / 2);
    }

    @Nullable Waiter next() {
        if (waiters.isEmpty()) {
            return null;
        }
        if (isBonusTurn()) {
            return bonusTurns.getFirst();
        }
        return isLifoTurn() ? waitersByArrival.last() : waiters.first();
    }

    Waiter enqueue(Reservation reservation, long bytes, Runnable onGranted, long nowNanos) {
        WaitingClient client =
                clients.computeIfAbsent(reservation.client, _ -> new WaitingClient());
        client.waiters++;
        client.finishTag = Math.max(client.finishTag, virtualTime) + bytes;
        waitersPeak = waiters.isEmpty() ? 1 : Math.max(waitersPeak, waiters.size() + 1);
        long held = reservation.bytesIn(this);
        Waiter waiter =
                new Waiter(
                        this,
                        reservation,
                        bytes,
                        held,
                        client.finishTag,
                        arrivals++,
                        nowNanos,
                        onGranted);
        add(waiter);
        urgentWaiters += reservation.urgent ? 1 : 0;
        bytesHeldByWaiters += held;
        return waiter;
    }

    /** Returns the waiter's replacement, which is ahead of all but smaller ones of its sort. */
    Waiter expedite(Waiter waiter) {
        Waiter ahead =
                new Waiter(
                        this,
                        waiter.reservation(),
                        waiter.bytes(),
                        waiter.heldBytes(),
                        Long.MIN_VALUE + waiter.bytes(),
                        waiter.arrival(),
                        waiter.arrivalNanos(),
                        waiter.onGranted());
        remove(waiter);
        add(ahead);
        return ahead;
    }

    private void add(Waiter waiter) {
        waiters.add(waiter);
        waitersByArrival.add(waiter);
    }

    private void remove(Waiter waiter) {
        waiters.remove(waiter);
        bonusTurns.remove(waiter);
        waitersByArrival.remove(waiter);
    }

    /** A client is not charged for a fair turn that it did not get. */
    void dequeue(Waiter waiter, boolean served) {
        if (served) {
            lastTurnWasLifo = isBonusTurn() ? lastTurnWasLifo : isLifoTurn();
            lastTurnWasBonus = isBonusTurn();
        }
        remove(waiter);
        lifoEnabled &= !waiters.isEmpty();
        bonusEnabled &= !waiters.isEmpty();
        urgentWaiters -= waiter.reservation().urgent ? 1 : 0;
        bytesHeldByWaiters -= waiter.heldBytes();
        WaitingClient client = Objects.requireNonNull(clients.get(waiter.reservation().client));
        if (--client.waiters == 0) {
            clients.remove(waiter.reservation().client);
        }
        if (served && !lastTurnWasLifo && !lastTurnWasBonus) {
            long startTag = waiter.finishTag() - waiter.bytes();
            virtualTime =
                    Math.max(virtualTime + Math.ceilDiv(waiter.bytes(), waitersPeak), startTag);
        } else {
            client.finishTag -= waiter.bytes();
        }
    }
}
