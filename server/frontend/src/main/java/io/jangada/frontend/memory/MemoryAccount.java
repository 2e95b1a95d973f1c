package io.jangada.frontend.memory;

import io.jangada.frontend.memory.MemoryKind.Mode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The memory whose amount a member's clients decide. Whatever allocates it holds a {@link
 * Reservation} first. Thread-safe.
 *
 * <p>A kind that calls wait for has two lanes, each with half of its guarantee, so that large
 * reservations never hold up small ones. A large lane always admits one reservation, so every wait
 * ends. The size limit of that request or response bounds the overdraft.
 *
 * <p>A burst can wait, but a client that finds no room is not served at all. Beyond the common
 * share, the kinds that last therefore take a loan from the rest of the heap, and the unused
 * guarantees of the other kinds down to a floor.
 */
public final class MemoryAccount {
    /** A reservation up to this size is small. */
    public static final long SMALL_BYTES_MAX = 32 << 10;

    /** The last quarter of a small lane's guarantee is for clients that hold no more than this. */
    static final long LIGHT_CLIENT_BYTES_MAX = 64 << 10;

    /** See {@link Reservation#tryOverdraw}. */
    private static final int OVERDRAFT_PARTS = 8;

    /** Bounds the overdraft of {@link #drainsLane}. */
    private static final int WAITING_BYTES_PER_ACTIVE_BYTE = 6;

    /** The overdraft for small reservations that cannot wait; see {@link FairShare}. */
    private static final int HEADROOM_PARTS = 4;

    /** For how long a lane counts as contended after it has refused a reservation. */
    static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The floor of a guarantee is this fraction of it. */
    private static final int FLOOR_DIVISOR = 4;

    /** A part of the smallest budget's account. No floor is below that budget's guarantee. */
    private static final long FLOOR_PART_BYTES_MIN = 192 << 10;

    private final long partBytes;
    private final long commonBytes;
    private final long loanBytes;

    /** What the floors leave of the account and the loan. */
    private final long roomBytesMax;

    private final ShortageLog shortages;
    private final String advice;
    private final LongSupplier nanoClock;
    private final List<ReservationLane> lanes = new ArrayList<>();

    // Guarded by this.
    private long borrowedBytes;
    private long bytesAboveFloors;
    private long usedHeadroomBytes;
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
        this.nanoClock = nanoClock;
        this.shortages = new ShortageLog(warnings, advice, nanoClock);
        long floorPartBytes =
                Math.max(partBytes / FLOOR_DIVISOR, Math.min(partBytes, FLOOR_PART_BYTES_MIN));
        long nowNanos = nanoClock.getAsLong();
        long common = totalBytes();
        long room = totalBytes() + loanBytes;
        for (MemoryKind kind : MemoryKind.values()) {
            long guaranteed = guaranteedBytes(kind);
            long large = kind.mode == Mode.WAITING ? guaranteed / 2 : 0;
            long floor =
                    kind.mode == Mode.LASTING ? guaranteed : floorPartBytes * kind.guaranteedParts;
            long largeFloor = kind.mode == Mode.WAITING ? floor / 2 : 0;
            lanes.add(new ReservationLane(kind, true, large, largeFloor, nowNanos));
            lanes.add(
                    new ReservationLane(
                            kind, false, guaranteed - large, floor - largeFloor, nowNanos));
            common -= guaranteed;
            room -= floor;
        }
        this.commonBytes = common;
        this.roomBytesMax = room;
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
        return new ClientMemory(this, lanes.size());
    }

    /** How the operator gets more memory, as the last clause of an error message. */
    public String advice() {
        return advice;
    }

    /** Logs that a client has lost a call or a connection for lack of {@code kind}. */
    public void reportShortage(MemoryKind kind) {
        shortages.report(kind, () -> usedBytes(kind));
    }

    public long totalBytes() {
        return partBytes * MemoryKind.PARTS;
    }

    /** Returns what the kinds that last may take beyond {@link #totalBytes}. */
    public long loanBytes() {
        return loanBytes;
    }

    public long guaranteedBytes(MemoryKind kind) {
        return partBytes * kind.guaranteedParts;
    }

    /** Returns the most that {@code kind} can hold, while the others keep to their guarantees. */
    public long bytesMax(MemoryKind kind) {
        long shared = kind.mode == Mode.LASTING ? roomBytesMax : commonBytesFor(kind);
        return guaranteedBytes(kind) + Math.min(partBytes * kind.borrowedPartsMax, shared);
    }

    public synchronized long usedBytes(MemoryKind kind) {
        return lane(kind, true).usedBytes + lane(kind, false).usedBytes;
    }

    /** Returns what a large reservation of {@code kind} can get without an overdraft. */
    public synchronized long freeBytes(MemoryKind kind) {
        return freeBytes(laneFor(kind, Long.MAX_VALUE));
    }

    /** Returns what {@link #freeBytes} can become while the kinds that last keep their memory. */
    public synchronized long attainableBytes(MemoryKind kind) {
        long lasting = 0;
        for (ReservationLane lane : lanes) {
            lasting += lane.kind.mode == Mode.LASTING ? lane.borrowedBytes() : 0;
        }
        ReservationLane own = laneFor(kind, Long.MAX_VALUE);
        return Math.min(
                own.guaranteedBytes
                        + Math.clamp(
                                commonBytesFor(kind) - lasting,
                                0,
                                partBytes * kind.borrowedPartsMax),
                own.floorBytes + Math.max(0, roomBytesMax - lasting));
    }

    /** Returns by how much all kinds together exceed the account and its loan. */
    public synchronized long overdraftBytes() {
        return Math.max(0, -roomBytes());
    }

    /** Returns the number of reservations that wait for {@code kind}. */
    public synchronized int waiterCount(MemoryKind kind) {
        return lane(kind, true).waiterCount() + lane(kind, false).waiterCount();
    }

    private ReservationLane lane(MemoryKind kind, boolean large) {
        return lanes.get(ReservationLane.indexOf(kind, large));
    }

    ReservationLane laneFor(MemoryKind kind, long bytes) {
        return lane(kind, kind.mode == Mode.WAITING && bytes > SMALL_BYTES_MAX);
    }

    private long commonBytesFor(MemoryKind kind) {
        return commonBytes - partBytes * kind.mode.sparedParts;
    }

    private long freeBytes(ReservationLane lane) {
        return Math.min(
                Math.max(0, lane.guaranteedBytes - lane.usedBytes)
                        + Math.max(0, lendableBytes(lane.kind)),
                Math.max(0, lane.floorBytes - lane.usedBytes) + Math.max(0, roomBytes()));
    }

    /** Returns what all kinds together can still get. Negative during an overdraft. */
    private long roomBytes() {
        return roomBytesMax - bytesAboveFloors;
    }

    /** Negative during an overdraft. */
    private long lendableBytes(MemoryKind kind) {
        return Math.min(
                kind.mode == Mode.LASTING ? roomBytes() : commonBytesFor(kind) - borrowedBytes,
                partBytes * kind.borrowedPartsMax - borrowedBytes(kind));
    }

    private long borrowedBytes(MemoryKind kind) {
        return lane(kind, true).borrowedBytes() + lane(kind, false).borrowedBytes();
    }

    private boolean fits(Reservation reservation, ReservationLane lane, long bytes) {
        long held = reservation.bytesIn(lane);
        long kept = bytesKeptForOthers(reservation, lane, bytes);
        boolean alone = lane.activeBytes() == (reservation.waiter == null ? held : 0);
        return bytes - held <= freeBytes(lane) - kept
                || (alone && lane.kind.mode == Mode.WAITING)
                || (held > 0 && drainsLane(lane, bytes));
    }

    /**
     * Begun responses that wait to grow can fill their lane. One at a time, each at the speed of
     * its client, they would take very long, so several may overdraw it.
     */
    private static boolean drainsLane(ReservationLane lane, long bytes) {
        long heldByWaiters = lane.usedBytes - lane.activeBytes();
        return lane.kind == MemoryKind.RESPONSES
                && lane.activeBytes() + bytes <= heldByWaiters / WAITING_BYTES_PER_ACTIVE_BYTE;
    }

    /** A large upload leaves room for a smaller one, because it takes seconds to detect a stall. */
    private long bytesKeptForOthers(Reservation reservation, ReservationLane lane, long bytes) {
        if (lane.large) {
            return lane.kind == MemoryKind.UPLOADS && bytes / 4 > SMALL_BYTES_MAX ? bytes / 4 : 0;
        }
        long guaranteed = Math.min(lane.guaranteedBytes, lane.usedBytes + freeBytes(lane));
        return isLight(reservation, lane, bytes) ? 0 : guaranteed / 4;
    }

    private static boolean isLight(Reservation reservation, ReservationLane lane, long bytes) {
        long others = reservation.client.usedBytes[lane.index] - reservation.bytesIn(lane);
        return !lane.large && others + bytes <= LIGHT_CLIENT_BYTES_MAX;
    }

    boolean resize(Reservation reservation, long bytes, @Nullable Runnable onGranted) {
        boolean resized;
        List<Runnable> granted;
        synchronized (this) {
            if (reservation.closed) {
                return true;
            }
            endWait(reservation, /* served= */ false);
            ReservationLane lane = laneFor(reservation.lane.kind, bytes);
            boolean hasTurn = lane.waiterCount() == 0 || isLight(reservation, lane, bytes);
            resized = bytes <= reservation.bytes || (hasTurn && fits(reservation, lane, bytes));
            if (resized) {
                move(reservation, bytes);
            } else if (onGranted == null) {
                lane.onDenied(reservation.client, nanoClock.getAsLong() + CONTENDED_NANOS);
            } else {
                reservation.waiter =
                        lane.enqueue(reservation, bytes, onGranted, nanoClock.getAsLong());
                waiterCount++;
            }
            granted = serveWaiters();
        }
        runAll(granted);
        return resized;
    }

    boolean overdraw(Reservation reservation, long bytes) {
        List<Runnable> granted;
        synchronized (this) {
            if (reservation.closed) {
                return true;
            }
            ReservationLane lane = laneFor(reservation.lane.kind, bytes);
            if (bytes > reservation.bytes
                    && !fits(reservation, lane, bytes)
                    && !fitsOverdraft(reservation, lane, bytes)) {
                lane.onDenied(reservation.client, nanoClock.getAsLong() + CONTENDED_NANOS);
                return false;
            }
            endWait(reservation, /* served= */ false);
            move(reservation, bytes);
            granted = serveWaiters();
        }
        runAll(granted);
        return true;
    }

    /** Half of the overdraft is for clients that hold little else. */
    private boolean fitsOverdraft(Reservation reservation, ReservationLane lane, long bytes) {
        long held = reservation.bytesIn(lane);
        boolean light = reservation.client.usedBytes[lane.index] - held <= LIGHT_CLIENT_BYTES_MAX;
        long aboveFloor =
                lane(lane.kind, true).bytesAboveFloor() + lane(lane.kind, false).bytesAboveFloor();
        long overdrawn =
                Math.max(
                        Math.clamp(-lendableBytes(lane.kind), 0, borrowedBytes(lane.kind)),
                        Math.clamp(-roomBytes(), 0, aboveFloor));
        return bytes - held
                <= freeBytes(lane) + partBytes * OVERDRAFT_PARTS / (light ? 1 : 2) - overdrawn;
    }

    long headroomBytes() {
        return partBytes * HEADROOM_PARTS;
    }

    /** Grows a reservation whose kind is full, if the headroom's use stays within {@code level}. */
    synchronized boolean tryGrowIntoHeadroom(Reservation reservation, long bytes, long level) {
        if (reservation.closed) {
            return true;
        }
        long growth = bytes - reservation.bytes;
        // Large backlogs get only part of the headroom, so that the rest still admits calls.
        long limit = bytes > SMALL_BYTES_MAX / 4 ? Math.min(level, headroomBytes() / 8 * 5) : level;
        if (bytes > SMALL_BYTES_MAX || usedHeadroomBytes + growth > limit) {
            return false;
        }
        move(reservation, bytes);
        reservation.headroomBytes += (int) growth;
        usedHeadroomBytes += growth;
        return true;
    }

    void force(Reservation reservation, long bytes, boolean close) {
        List<Runnable> granted;
        synchronized (this) {
            if (reservation.closed) {
                return;
            }
            reservation.closed = close;
            endWait(reservation, /* served= */ false);
            if (bytes == 0 && reservation.lane.large) {
                reservation.lane.onReleased(reservation, nanoClock.getAsLong());
            }
            move(reservation, bytes);
            granted = serveWaiters();
        }
        runAll(granted);
    }

    void expedite(Reservation reservation) {
        List<Runnable> granted;
        synchronized (this) {
            ReservationLane.Waiter waiter = reservation.waiter;
            if (waiter != null) {
                reservation.waiter = waiter.lane().expedite(waiter);
            }
            granted = serveWaiters();
        }
        runAll(granted);
    }

    boolean cancelWait(Reservation reservation) {
        List<Runnable> granted;
        synchronized (this) {
            ReservationLane.Waiter waiter = reservation.waiter;
            if (waiter == null) {
                return false;
            }
            waiter.lane().onDenied(reservation.client, nanoClock.getAsLong() + CONTENDED_NANOS);
            endWait(reservation, /* served= */ false);
            granted = serveWaiters();
        }
        runAll(granted);
        return true;
    }

    /**
     * A lane that borrows holds memory that any other lane could use.
     *
     * @param ignored a client whose needs in the reservation's own lane do not count
     */
    synchronized boolean isContended(Reservation reservation, @Nullable ClientMemory ignored) {
        ReservationLane own = reservation.lane;
        long nowNanos = nanoClock.getAsLong();
        return own.borrowedBytes() > 0
                ? lanes.stream()
                        .anyMatch(lane ->
                                lane.lacksMemory(lane.equals(own) ? ignored : null, nowNanos))
                : own.lacksMemory(ignored, nowNanos);
    }

    synchronized boolean hasUrgentWaiterBehind(Reservation holder) {
        return holder.bytes > 0 && holder.lane.hasUrgentWaiter();
    }

    /** The holder releases its memory next, which serves the waiters in the new order. */
    synchronized void onStalled(Reservation holder) {
        if (holder.bytes > 0) {
            holder.lane.onHolderStalled();
        }
    }

    private void endWait(Reservation reservation, boolean served) {
        ReservationLane.Waiter waiter = reservation.waiter;
        if (waiter != null) {
            waiter.lane().dequeue(waiter, served);
            reservation.waiter = null;
            waiterCount--;
        }
    }

    private void move(Reservation reservation, long bytes) {
        move(reservation, bytes, /* lifoTurn= */ false);
    }

    private void move(Reservation reservation, long bytes, boolean lifoTurn) {
        int returned = Math.clamp(reservation.bytes - bytes, 0, reservation.headroomBytes);
        reservation.headroomBytes -= returned;
        usedHeadroomBytes -= returned;
        add(reservation, -reservation.bytes);
        reservation.grantedInLifoTurn = lifoTurn;
        reservation.lane = laneFor(reservation.lane.kind, bytes);
        reservation.bytes = bytes;
        if (reservation.lane.large) {
            reservation.resizedNanos = nanoClock.getAsLong();
        }
        add(reservation, bytes);
    }

    private void add(Reservation reservation, long bytes) {
        ReservationLane lane = reservation.lane;
        borrowedBytes -= lane.borrowedBytes();
        bytesAboveFloors -= lane.bytesAboveFloor();
        lane.usedBytes += reservation.client.add(lane, bytes);
        bytesAboveFloors += lane.bytesAboveFloor();
        lane.lifoBytes += reservation.grantedInLifoTurn ? bytes : 0;
        borrowedBytes += lane.borrowedBytes();
    }

    /** Without an iterator, because each call of a client gets here twice. */
    private static void runAll(List<Runnable> granted) {
        for (int i = 0; i < granted.size(); i++) {
            granted.get(i).run();
        }
    }

    private List<Runnable> serveWaiters() {
        if (waiterCount == 0) {
            return List.of();
        }
        List<Runnable> granted = new ArrayList<>();
        for (ReservationLane.Waiter next = nextThatFits(); next != null; next = nextThatFits()) {
            boolean lifoTurn = next.lane().isLifoTurn();
            endWait(next.reservation(), /* served= */ true);
            move(next.reservation(), next.bytes(), lifoTurn);
            granted.add(next.onGranted());
        }
        return granted;
    }

    /**
     * Of the waiters that fit, prefers the one whose lane has borrowed least. A long queue would
     * otherwise take back all that its lane frees. Among equals it prefers the later kinds, whose
     * calls release the earlier ones.
     */
    private ReservationLane.@Nullable Waiter nextThatFits() {
        ReservationLane.Waiter best = null;
        for (ReservationLane lane : lanes) {
            ReservationLane.Waiter next = lane.next();
            if (next != null
                    && (best == null || lane.borrowedBytes() <= best.lane().borrowedBytes())
                    && fits(next.reservation(), lane, next.bytes())) {
                best = next;
            }
        }
        return best;
    }
}
