package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The owner of what one call holds beyond its {@link CallSlot}, which closes it all when the call
 * ends. Thread-safe, except for the methods on admission, contention and the request, which belong
 * to the call's event loop.
 */
@SuppressWarnings("EnumOrdinal") // The index is never stored.
public final class CallMemory {
    /** A request or a response that takes no more than this is covered by its call. */
    public static final long INCLUDED_BYTES = 2 << 10;

    /** The stream, the exchange and the call, with a short request or response. */
    public static final long CALL_BYTES = (2 << 10) + INCLUDED_BYTES;

    /** Like {@link #INCLUDED_BYTES}, for the buffers of an open call that was compacted. */
    public static final int OPEN_INCLUDED_BYTES = 256;

    /** An encoded response is on the heap, and again in the socket's direct buffers. */
    public static final int RESPONSE_COPIES = 2;

    private static final int KINDS = MemoryKind.values().length;

    /** Receives the end of a wait on the call's event loop, unless the call has ended. */
    public interface WaitListener {
        /**
         * @param granted false if the call's deadline leaves no more time to wait
         */
        void onWaitEnded(boolean granted);
    }

    /** What a call holds together with other calls. It counts for the call's stall rule. */
    public interface SharedHoldings {
        long bytes();

        boolean isContended();

        /** Returns whether the call keeps the store from discarding compacted history. */
        boolean pinsHistory();
    }

    private final CallSlot slot;

    // Guarded by this.
    private final List<Reservation> reservations = new ArrayList<>(2);
    private @Nullable Future<?> waitTimer;
    private volatile boolean closed;

    /** The call's own reservation of each kind, which may have moved to another kind since. */
    private final @Nullable Reservation[] own = new Reservation[KINDS];

    // Owned by the event loop.
    private boolean open;
    private @Nullable SharedHoldings shared;
    private @Nullable Reservation unsent;
    private boolean yieldsToOthers = true;

    CallMemory(CallSlot slot) {
        this.slot = slot;
    }

    public CallSlot slot() {
        return slot;
    }

    public ClientMemory client() {
        return slot.client;
    }

    /** Returns an empty reservation that lasts as long as the call, so a stream must reuse it. */
    public Reservation newReservation(MemoryKind kind) {
        return adopt(client().newReservation(kind));
    }

    private synchronized Reservation adopt(Reservation reservation) {
        if (closed) {
            reservation.close();
        } else {
            reservations.add(reservation);
        }
        return reservation;
    }

    private synchronized Reservation own(MemoryKind kind) {
        Reservation reservation = own[kind.ordinal()];
        if (reservation == null) {
            reservation = newReservation(kind);
            own[kind.ordinal()] = reservation;
        }
        return reservation;
    }

    /** A pinned reservation stays charged. */
    private synchronized void release(MemoryKind kind) {
        Reservation held = own[kind.ordinal()];
        if (held != null && reservations.contains(held)) {
            held.clear();
        }
    }

    /** Reserves a call that has no slot, or gives it up. */
    boolean tryReserveCall(MemoryKind kind, long bytes) {
        return tryResizeOrUseReserve(own(MemoryKind.CALLS), kind, bytes);
    }

    /** A vital call leaves the reserve for quiet connections to others, because it has its own. */
    private boolean tryResizeOrUseReserve(Reservation reservation, MemoryKind kind, long bytes) {
        boolean reserved =
                reservation.tryResizeAs(kind, bytes)
                        || (slot.isVital()
                                ? reservation.tryResizeAs(MemoryKind.RESERVE, bytes)
                                : kind != MemoryKind.STREAMS
                                        && tryQuietReserve(reservation, bytes));
        if (!reserved) {
            client().account().reportShortage(kind);
        }
        return reserved;
    }

    /** Large backlogs get only part of the reserve, so that the rest still admits calls. */
    private boolean tryQuietReserve(Reservation reservation, long bytes) {
        Lane reserve = client().account().quietReserve;
        long eighths = bytes > MemoryAccount.SMALL_BYTES_MAX / 4 ? 5 : 8;
        long level =
                Math.min(
                        slot.shareOf(reserve.guaranteedBytes),
                        reserve.guaranteedBytes / 8 * eighths);
        return bytes <= MemoryAccount.SMALL_BYTES_MAX
                && reservation.tryResizeIn(reserve, bytes, level);
    }

    /**
     * Thousands of calls stay open and are mostly idle, so they pay for input while they hold it.
     */
    private long includedInputBytes() {
        return slot.transport != null && open ? OPEN_INCLUDED_BYTES : INCLUDED_BYTES;
    }

    /**
     * Moves a call that may stay open without progress to {@link MemoryKind#STREAMS}, so that it
     * holds nothing that others wait for.
     *
     * @param extraBytes what the service keeps for the call, including what it keeps of its request
     */
    public boolean tryStayOpen(long extraBytes) {
        CallSlot.Compactable transport = slot.transport;
        long bytes = transport == null ? slot.callBytes : transport.compact() + OPEN_INCLUDED_BYTES;
        if (!tryReserveCall(MemoryKind.STREAMS, bytes + extraBytes)) {
            return false;
        }
        open = true;
        slot.endFlight();
        releaseRequest();
        return true;
    }

    /**
     * Reserves what the client has sent while its request waits. Returns false if the queue is
     * full. A call that stays open uses its own kind first, so that a full queue does not end it.
     */
    public boolean tryReserveBacklog(long bytes) {
        if (bytes <= includedInputBytes()) {
            release(MemoryKind.BACKLOG);
            return true;
        }
        Reservation backlog = own(MemoryKind.BACKLOG);
        return (open && backlog.tryResizeAs(MemoryKind.STREAMS, bytes))
                || tryResizeOrUseReserve(backlog, MemoryKind.BACKLOG, bytes);
    }

    /**
     * Reserves a request that is about to arrive, as {@link #resizeOrWait} does. A large one must
     * be reserved in full, so that it never waits while it is partly read.
     */
    public boolean reserveUpload(long bytes, WaitListener listener) {
        return reserve(MemoryKind.UPLOADS, bytes > includedInputBytes() ? bytes : 0, listener);
    }

    /** Call this when the request is parsed or dropped. */
    public void releaseUpload() {
        release(MemoryKind.UPLOADS);
    }

    /** Reserves a request that is about to be parsed, as {@link #resizeOrWait} does. */
    public boolean reserveRequest(long bytes, WaitListener listener) {
        return reserve(MemoryKind.REQUESTS, bytes > INCLUDED_BYTES ? bytes : 0, listener);
    }

    /** Call this when the service is done with the request. A pinned request stays charged. */
    public void releaseRequest() {
        release(MemoryKind.REQUESTS);
    }

    private boolean reserve(MemoryKind kind, long bytes, WaitListener listener) {
        if (bytes == 0) {
            release(kind);
        }
        return bytes == 0 || resizeOrWait(own(kind), bytes, listener);
    }

    /** Returns what is reserved for the parsed request and its copies. */
    public long requestBytes() {
        return own(MemoryKind.REQUESTS).bytes();
    }

    /** Keeps the request charged, even if the call ends, until the result has run. Any thread. */
    public Runnable pinRequest() {
        return pin(MemoryKind.REQUESTS);
    }

    /**
     * Keeps the call itself charged beyond its end, for work that cannot be cancelled and refers to
     * it. Call it on the event loop, and run the result when that work is done.
     */
    public Runnable pinCall() {
        if (slot.slotBytes == 0) {
            return pin(MemoryKind.CALLS);
        }
        AtomicLong pinned = new AtomicLong(slot.slotBytes);
        slot.slotBytes = 0;
        return () -> client().account().freeSlotBytes.addAndGet(pinned.getAndSet(0));
    }

    private synchronized Runnable pin(MemoryKind kind) {
        Reservation pinned = own[kind.ordinal()];
        return pinned != null && reservations.remove(pinned) ? () -> adopt(pinned) : () -> {};
    }

    /** Returns the reservation of the call's response, which service and transport share. */
    public Reservation response() {
        return own(MemoryKind.RESPONSES);
    }

    /**
     * Charges a finished response, unless its service has reserved it. Returns false if there is no
     * room, and the response must be dropped.
     */
    public boolean tryKeepResponse(long encodedBytes) {
        return encodedBytes <= INCLUDED_BYTES
                || encodedBytes <= outputBytes()
                || response().tryOverdraw(RESPONSE_COPIES * encodedBytes);
    }

    /**
     * Charges what waits for the socket, as far as the call has not reserved it as a response or as
     * events. Only the call's transport does so, on the event loop.
     */
    public void setUnsentBytes(long bytes) {
        long charged = unsent == null ? 0 : unsent.bytes();
        long uncovered =
                bytes <= INCLUDED_BYTES ? 0 : Math.max(0, bytes - (outputBytes() - charged));
        if (uncovered != charged) {
            if (unsent == null) {
                unsent = newReservation(MemoryKind.RESPONSES);
            }
            unsent.forceResize(uncovered);
        }
    }

    private synchronized long outputBytes() {
        long bytes = 0;
        for (Reservation reservation : reservations) {
            MemoryKind kind = reservation.lane.kind;
            if (kind == MemoryKind.RESPONSES || kind == MemoryKind.EVENTS) {
                bytes += reservation.bytes();
            }
        }
        return bytes;
    }

    /** Returns true if the size has changed at once. Otherwise {@code listener} is called later. */
    public boolean resizeOrWait(Reservation reservation, long bytes, WaitListener listener) {
        if (reservation.resizeOrWait(bytes, () -> endWait(listener, true))) {
            return true;
        }
        limitWait(reservation, listener);
        return false;
    }

    private void endWait(WaitListener listener, boolean granted) {
        slot.loop.execute(() -> {
            if (!closed) {
                listener.onWaitEnded(granted);
            }
        });
    }

    private synchronized void limitWait(Reservation reservation, WaitListener listener) {
        if (!slot.hasTimeout || closed) {
            return;
        }
        reservation.deadlineListener = listener;
        if (waitTimer == null) {
            waitTimer =
                    slot.loop.schedule(this::giveUp, slot.waitNanosLeft(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void giveUp() {
        waitTimer = null;
        for (Reservation reservation : reservations) {
            WaitListener listener = reservation.deadlineListener;
            reservation.deadlineListener = null;
            if (listener != null && reservation.cancelWait()) {
                client().account().reportShortage(reservation.lane.kind);
                endWait(listener, false);
            }
        }
    }

    /** The methods that ask {@code holdings} then belong to the event loop. */
    public void setSharedHoldings(SharedHoldings holdings) {
        shared = holdings;
    }

    /** See {@link SharedHoldings#pinsHistory}. */
    public boolean pinsHistory() {
        return shared != null && shared.pinsHistory();
    }

    /** Returns what the call holds, of all kinds. */
    public synchronized long bytes() {
        return slot.slotBytes
                + reservations.stream().mapToLong(Reservation::bytes).sum()
                + (shared == null ? 0 : shared.bytes());
    }

    /** Returns whether other calls lack memory that this one holds. */
    public synchronized boolean isContended() {
        return yieldsToOthers
                && (reservations.stream().anyMatch(this::isContended)
                        || (slot.slotBytes > 0 && client().account().lacksSlots())
                        || (shared != null && shared.isContended()));
    }

    /**
     * A call whose service limits what such calls hold together need not yield. Event loop only.
     */
    public void setYieldsToOthers(boolean yields) {
        yieldsToOthers = yields;
    }

    /** Call this when the call is dropped because it has stalled while it {@link #isContended}. */
    public synchronized void reportContention() {
        reservations.stream()
                .max(Comparator.comparingLong(Reservation::bytes))
                .ifPresent(largest -> client().account().reportShortage(largest.lane.kind));
    }

    /**
     * Returns whether others lack the memory of one of this call's reservations. A response that
     * waits for its connection does not yield to further responses on it, which would only wait
     * too.
     */
    public synchronized boolean isContended(Reservation held) {
        boolean waits =
                held.equals(own[MemoryKind.RESPONSES.ordinal()]) && slot.waitsForConnection();
        return held.bytes() > 0
                && client().account().isContended(held.lane, waits ? client() : null);
    }

    synchronized void close() {
        closed = true;
        if (waitTimer != null) {
            waitTimer.cancel(false);
        }
        reservations.forEach(Reservation::close);
        reservations.clear();
    }
}
