package io.jangada.frontend.memory;

import io.jangada.frontend.memory.MemoryKind.Mode;
import io.jangada.frontend.memory.WaitQueue.Order;
import io.jangada.frontend.memory.WaitQueue.Waiter;
import io.jangada.node.internal.log.LogLimiter;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The memory whose amount a member's clients decide. A small call takes a {@link CallSlot}, and
 * whatever allocates more holds a {@link Reservation} first. Thread-safe.
 *
 * <p>Each kind has a guarantee and a limit, which the budget fixes. Between the two it takes from
 * one pool. A kind that calls wait for always admits one reservation, so every wait ends. The size
 * limit of that request or response bounds the excess.
 */
public final class MemoryAccount {
    /** A reservation up to this size is small, and never waits behind a large one. */
    public static final long SMALL_BYTES_MAX = 32 << 10;

    /** The last quarter of a guarantee is for clients that hold no more than this of its kind. */
    static final long LIGHT_CLIENT_BYTES_MAX = 64 << 10;

    static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    private static final int SLOT_PARTS = 3;

    /** See {@link ClientMemory#shareOf}. */
    private static final int QUIET_RESERVE_PARTS = 4;

    /** See {@link Reservation#tryOverdraw}. */
    private static final int OVERDRAFT_PARTS = 8;

    /** A part of the smallest budget's account. */
    private static final long PART_BYTES_MIN = 192 << 10;

    /** What the calls in flight leave of the slots. They take it without the lock. */
    final AtomicLong freeSlotBytes;

    private final long partBytes;
    private final long loanBytes;
    private final long poolBytes;
    private final String advice;
    private final Consumer<String> warnings;
    private final LongSupplier nanoClock;
    private final Map<MemoryKind, LogLimiter> warningLimiters = new EnumMap<>(MemoryKind.class);

    /** For each kind, the quota of its small reservations and then that of its large ones. */
    private final List<Quota> quotas = new ArrayList<>();

    private final Quota quietReserve;

    // Guarded by this. The first two are what the kinds hold of the pool.
    private long lastingBytes;
    private long transientBytes;
    private int waiterCount;

    /**
     * @param advice how the operator gets more memory, as the last clause of an error message
     */
    public MemoryAccount(long totalBytes, String advice, LongSupplier nanoClock) {
        this(totalBytes, 0, advice, MemoryAccount::warn, nanoClock);
    }

    /**
     * @param loanBytes what the kinds that last may take beyond {@code totalBytes}
     */
    MemoryAccount(
            long totalBytes,
            long loanBytes,
            String advice,
            Consumer<String> warnings,
            LongSupplier nanoClock) {
        this.partBytes = totalBytes / MemoryKind.PARTS;
        this.loanBytes = loanBytes;
        this.advice = advice;
        this.warnings = warnings;
        this.nanoClock = nanoClock;
        this.freeSlotBytes = new AtomicLong(partBytes * SLOT_PARTS);
        long pool = totalBytes() + loanBytes - freeSlotBytes.get();
        for (MemoryKind kind : MemoryKind.values()) {
            long large = kind.mode == Mode.WAITING ? guaranteedBytes(kind) / 2 : 0;
            quotas.add(newQuota(kind, /* large= */ false, guaranteedBytes(kind) - large));
            quotas.add(newQuota(kind, /* large= */ true, large));
            warningLimiters.put(kind, new LogLimiter(1, WARNING_INTERVAL, nanoClock));
            pool -= guaranteedBytes(kind);
        }
        this.poolBytes = pool;
        this.quietReserve = newQuota(MemoryKind.CALLS, /* large= */ false, quietReserveBytes());
    }

    private Quota newQuota(MemoryKind kind, boolean large, long guaranteedBytes) {
        return new Quota(kind, quotas.size(), large, guaranteedBytes, nanoClock.getAsLong());
    }

    /**
     * @param requestBytesMax the length of the longest request that the member accepts
     */
    public static MemoryAccount of(MemoryBudget budget, long requestBytesMax) {
        return new MemoryAccount(
                budget.accountBytes(),
                budget.loanBytes(requestBytesMax),
                budget.advice(),
                MemoryAccount::warn,
                System::nanoTime);
    }

    private static void warn(String line) {
        System.getLogger(MemoryAccount.class.getName()).log(System.Logger.Level.WARNING, line);
    }

    public ClientMemory newClient() {
        return new ClientMemory(this, quietReserve.index + 1);
    }

    /** How the operator gets more memory, as the last clause of an error message. */
    public String advice() {
        return advice;
    }

    /** Logs that a client has lost a call or a connection for lack of {@code kind}. */
    public void reportShortage(MemoryKind kind) {
        if (Objects.requireNonNull(warningLimiters.get(kind)).tryAcquire()) {
            warnings.accept(
                    "a client was refused or dropped for lack of memory of the kind \"%s\", which holds %d bytes; %s"
                            .formatted(kind.label(), usedBytes(kind), advice));
        }
    }

    public long totalBytes() {
        return partBytes * MemoryKind.PARTS;
    }

    /** Returns what the kinds that last may take beyond {@link #totalBytes}. */
    public long loanBytes() {
        return loanBytes;
    }

    /**
     * Returns what no other kind can take. A burst can wait, but a client without room is not
     * served at all, so above the smallest budget the kinds of a burst get a quarter of their
     * parts.
     */
    public long guaranteedBytes(MemoryKind kind) {
        long ofBurst = Math.max(partBytes / 4, Math.min(partBytes, PART_BYTES_MIN));
        return kind.guaranteedParts * (kind.mode == Mode.LASTING ? partBytes : ofBurst);
    }

    long quietReserveBytes() {
        return partBytes * QUIET_RESERVE_PARTS;
    }

    /** Returns the most that {@code kind} can hold. */
    public long bytesMax(MemoryKind kind) {
        long slots = kind == MemoryKind.CALLS ? partBytes * SLOT_PARTS + quietReserveBytes() : 0;
        return slots + guaranteedBytes(kind) + Math.min(pooledBytesMax(kind), poolLevel(kind, 0));
    }

    public synchronized long usedBytes(MemoryKind kind) {
        long slots = partBytes * SLOT_PARTS - freeSlotBytes.get() + quietReserve.usedBytes;
        return (kind == MemoryKind.CALLS ? slots : 0)
                + quota(kind, false).usedBytes
                + quota(kind, true).usedBytes;
    }

    /** Returns what a large reservation of {@code kind} can get without an overdraft. */
    public synchronized long freeBytes(MemoryKind kind) {
        return freeBytes(quotaFor(kind, Long.MAX_VALUE));
    }

    /** Returns what {@link #freeBytes} can become while the kinds that last keep their memory. */
    public synchronized long attainableBytes(MemoryKind kind) {
        return quotaFor(kind, Long.MAX_VALUE).guaranteedBytes
                + Math.clamp(poolLevel(kind, lastingBytes), 0, pooledBytesMax(kind));
    }

    /** Returns by how much all kinds together exceed the account and its loan. */
    public synchronized long overdraftBytes() {
        return Math.max(0, lastingBytes + transientBytes - poolBytes);
    }

    /** Returns the number of reservations that wait for {@code kind}. */
    public synchronized int waiterCount(MemoryKind kind) {
        return quota(kind, false).waiters.size() + quota(kind, true).waiters.size();
    }

    @SuppressWarnings("EnumOrdinal") // The index is never stored.
    Quota quota(MemoryKind kind, boolean large) {
        return quotas.get(2 * kind.ordinal() + (large ? 1 : 0));
    }

    private Quota quotaFor(MemoryKind kind, long bytes) {
        return quota(kind, kind.mode == Mode.WAITING && bytes > SMALL_BYTES_MAX);
    }

    private long pooledBytesMax(MemoryKind kind) {
        return partBytes * kind.partsMax - guaranteedBytes(kind);
    }

    private long pooledBytes(MemoryKind kind) {
        return quota(kind, false).pooledBytes() + quota(kind, true).pooledBytes();
    }

    /** Returns how far {@code kind} may fill the part of the pool that does not last. */
    private long poolLevel(MemoryKind kind, long lasting) {
        return Math.min(
                partBytes * kind.mode.poolPartsMax,
                (poolBytes - lasting) * kind.mode.poolSixteenths / 16);
    }

    /** Returns what {@code kind} can still take of the pool. Negative during an overdraft. */
    private long roomBytes(MemoryKind kind) {
        return Math.min(
                pooledBytesMax(kind) - pooledBytes(kind),
                poolLevel(kind, lastingBytes) - transientBytes);
    }

    private long freeBytes(Quota quota) {
        return Math.max(0, quota.guaranteedBytes - quota.usedBytes)
                + Math.max(0, roomBytes(quota.kind));
    }

    private boolean fits(Reservation reservation, Quota quota, long bytes) {
        long held = reservation.bytesIn(quota);
        long activeBytes = quota.usedBytes - quota.waiters.heldBytes();
        boolean alone = activeBytes == (reservation.waiter == null ? held : 0);
        return bytes - held <= freeBytes(quota) - bytesKeptForOthers(reservation, quota, bytes)
                || (alone && quota.kind.mode == Mode.WAITING);
    }

    private boolean fits(Waiter waiter) {
        return fits(waiter.reservation(), waiter.quota(), waiter.bytes());
    }

    /** A large upload leaves room for a smaller one, because it takes seconds to detect a stall. */
    private static long bytesKeptForOthers(Reservation reservation, Quota quota, long bytes) {
        if (quota.large) {
            long passing = bytes / WaitQueue.PASSING_DIVISOR;
            return quota.kind == MemoryKind.UPLOADS && passing > SMALL_BYTES_MAX ? passing : 0;
        }
        return isLight(reservation, quota, bytes) ? 0 : quota.guaranteedBytes / 4;
    }

    private static boolean isLight(Reservation reservation, Quota quota, long bytes) {
        long others = reservation.client.usedBytes[quota.index] - reservation.bytesIn(quota);
        return others + bytes <= LIGHT_CLIENT_BYTES_MAX;
    }

    /**
     * @param onGranted null if the reservation does not wait
     */
    synchronized boolean resize(
            Reservation reservation, MemoryKind kind, long bytes, @Nullable Runnable onGranted) {
        if (reservation.closed) {
            return true;
        }
        endWait(reservation);
        Quota quota = quotaFor(kind, bytes);
        boolean shrinks = bytes <= reservation.bytesIn(quotaFor(kind, reservation.bytes));
        boolean isNext =
                quota.waiters.size() == 0 || (!quota.large && isLight(reservation, quota, bytes));
        if (shrinks || (isNext && fits(reservation, quota, bytes))) {
            set(reservation, quota, bytes);
            return true;
        }
        if (onGranted == null) {
            quota.onDenied(reservation.client, nanoClock.getAsLong());
        } else {
            reservation.waiter = quota.waiters.add(quota, reservation, bytes, onGranted);
            waiterCount++;
        }
        serveWaiters();
        return false;
    }

    /** Half of the overdraft is for clients that hold little else. */
    synchronized boolean overdraw(Reservation reservation, long bytes) {
        MemoryKind kind = reservation.quota.kind;
        Quota quota = quotaFor(kind, bytes);
        long allowed = partBytes * OVERDRAFT_PARTS / (isLight(reservation, quota, 0) ? 1 : 2);
        long overdrawn = Math.clamp(-roomBytes(kind), 0, pooledBytes(kind));
        if (reservation.closed
                || bytes <= reservation.bytes
                || fits(reservation, quota, bytes)
                || bytes - reservation.bytesIn(quota) <= freeBytes(quota) + allowed - overdrawn) {
            set(reservation, quota, bytes);
            return true;
        }
        quota.onDenied(reservation.client, nanoClock.getAsLong());
        return false;
    }

    /** Moves a small reservation to the quiet reserve, if that stays within {@code level}. */
    synchronized boolean resizeInQuietReserve(Reservation reservation, long bytes, long level) {
        // Large backlogs get only part of the reserve, so that the rest still admits calls.
        long limit =
                bytes > SMALL_BYTES_MAX / 4 ? Math.min(level, quietReserveBytes() / 8 * 5) : level;
        long growth = bytes - reservation.bytesIn(quietReserve);
        if (bytes > SMALL_BYTES_MAX || (growth > 0 && quietReserve.usedBytes + growth > limit)) {
            return false;
        }
        set(reservation, quietReserve, bytes);
        return true;
    }

    synchronized void force(Reservation reservation, long bytes, boolean close) {
        set(reservation, quotaFor(reservation.quota.kind, bytes), bytes);
        reservation.closed |= close;
    }

    synchronized void expedite(Reservation reservation) {
        Waiter waiter = reservation.waiter;
        if (waiter != null) {
            waiter.quota().waiters.expedite(waiter);
            serveWaiters();
        }
    }

    synchronized boolean cancelWait(Reservation reservation) {
        Waiter waiter = reservation.waiter;
        if (waiter == null) {
            return false;
        }
        waiter.quota().onDenied(reservation.client, nanoClock.getAsLong());
        endWait(reservation);
        serveWaiters();
        return true;
    }

    /**
     * What comes from the pool or from the quiet reserve is memory that other kinds could use.
     *
     * @param ignored a client whose needs in the reservation's own quota do not count
     */
    synchronized boolean isContended(Reservation reservation, @Nullable ClientMemory ignored) {
        Quota own = reservation.quota;
        long nowNanos = nanoClock.getAsLong();
        return own.lacksMemory(ignored, nowNanos)
                || ((own.pooledBytes() > 0 || own.equals(quietReserve))
                        && quotas.stream()
                                .anyMatch(each ->
                                        !each.equals(own) && each.lacksMemory(null, nowNanos)));
    }

    /** Returns whether a call has recently found neither a slot nor a reservation. */
    synchronized boolean lacksSlots() {
        return quota(MemoryKind.CALLS, false).lacksMemory(null, nanoClock.getAsLong());
    }

    synchronized boolean hasUrgentWaiterBehind(Reservation holder) {
        return holder.bytes > 0 && holder.quota.waiters.hasUrgentWaiter();
    }

    private void endWait(Reservation reservation) {
        Waiter waiter = reservation.waiter;
        if (waiter != null) {
            waiter.quota().waiters.remove(waiter);
            reservation.waiter = null;
            waiterCount--;
        }
    }

    private void set(Reservation reservation, Quota quota, long bytes) {
        if (!reservation.closed) {
            endWait(reservation);
            move(reservation, quota, bytes);
            serveWaiters();
        }
    }

    private void move(Reservation reservation, Quota quota, long bytes) {
        long nowNanos = nanoClock.getAsLong();
        if (bytes == 0 && reservation.bytes > 0) {
            reservation.quota.waiters.onReleased(reservation, nowNanos);
        }
        add(reservation, -reservation.bytes);
        if (bytes == 0 || !quota.equals(reservation.quota)) {
            reservation.servedBy = null;
        }
        reservation.quota = quota;
        reservation.bytes = bytes;
        reservation.resizedNanos = nowNanos;
        add(reservation, bytes);
    }

    private void add(Reservation reservation, long bytes) {
        Quota quota = reservation.quota;
        long pooledBefore = quota.pooledBytes();
        quota.usedBytes += reservation.client.add(quota, bytes);
        if (quota.kind.mode == Mode.LASTING) {
            lastingBytes += quota.pooledBytes() - pooledBefore;
        } else {
            transientBytes += quota.pooledBytes() - pooledBefore;
        }
        if (reservation.servedBy != null) {
            reservation.servedBy.heldBytes += bytes;
        }
    }

    private void serveWaiters() {
        for (Order order = nextThatFits(); order != null; order = nextThatFits()) {
            Waiter next = order.waiters.getFirst();
            endWait(next.reservation());
            move(next.reservation(), next.quota(), next.bytes());
            next.quota().waiters.onServed(order, next.reservation());
            next.onGranted().run();
        }
    }

    /**
     * Prefers the quota that holds least of the pool, because a long queue would otherwise take
     * back all that its kind frees. Among equals it prefers the later kinds, whose calls release
     * the earlier ones.
     */
    private @Nullable Order nextThatFits() {
        if (waiterCount == 0) {
            return null;
        }
        Order best = null;
        long leastBytes = Long.MAX_VALUE;
        for (Quota quota : quotas) {
            Order order = quota.pooledBytes() <= leastBytes ? quota.waiters.next(this::fits) : null;
            if (order != null) {
                best = order;
                leastBytes = quota.pooledBytes();
            }
        }
        return best;
    }
}
