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
public final class CallMemory {
    /** A request or a response that takes no more than this is covered by its call. */
    public static final long INCLUDED_BYTES = 2 << 10;

    /** The stream, the exchange and the call, with a short request or response. */
    public static final long CALL_BYTES = (2 << 10) + INCLUDED_BYTES;

    /** Like {@link #INCLUDED_BYTES}, for the buffers of an open call that was compacted. */
    public static final int OPEN_INCLUDED_BYTES = 256;

    /** An encoded response is on the heap, and again in the socket's direct buffers. */
    public static final int RESPONSE_COPIES = 2;

    /** An upload is urgent if its deadline lets it wait no longer than this. */
    private static final long URGENT_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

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
    private @Nullable Reservation response;
    private volatile boolean closed;

    // Owned by the event loop.
    private @Nullable Reservation call;
    private boolean open;
    private @Nullable SharedHoldings shared;
    private @Nullable Reservation backlog;
    private @Nullable Reservation upload;
    private @Nullable Reservation request;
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
    public synchronized Reservation newReservation(MemoryKind kind) {
        Reservation reservation = client().newReservation(kind);
        if (closed) {
            reservation.close();
        } else {
            reservations.add(reservation);
        }
        return reservation;
    }

    /** Reserves a call that has found no slot. */
    boolean tryReserveCall() {
        return tryReserveCall(MemoryKind.CALLS, slot.callBytes);
    }

    private boolean tryReserveCall(MemoryKind kind, long bytes) {
        if (call == null) {
            call = newReservation(kind);
        }
        return tryResizeOrUseReserve(call, kind, bytes);
    }

    /** A vital call leaves the reserve for quiet connections to others, because it has its own. */
    private boolean tryResizeOrUseReserve(Reservation reservation, MemoryKind kind, long bytes) {
        if (reservation.tryResizeAs(kind, bytes)) {
            return true;
        }
        MemoryAccount account = client().account();
        long share = slot.shareOf(account.quietReserveBytes());
        boolean reserved =
                slot.isVital()
                        ? reservation.tryResizeAs(MemoryKind.RESERVE, bytes)
                        : kind != MemoryKind.STREAMS
                                && account.resizeInQuietReserve(reservation, bytes, share);
        if (!reserved) {
            account.reportShortage(kind);
        }
        return reserved;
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
        long needed = bytes <= includedInputBytes() ? 0 : bytes;
        if (needed == 0 && backlog == null) {
            return true;
        }
        if (backlog == null) {
            backlog = newReservation(MemoryKind.BACKLOG);
        }
        return (open && backlog.tryResizeAs(MemoryKind.STREAMS, needed))
                || tryResizeOrUseReserve(backlog, MemoryKind.BACKLOG, needed);
    }

    /**
     * Reserves a request that is about to arrive, as {@link #resizeOrWait} does. A large one must
     * be reserved in full, so that it never waits while it is partly read.
     */
    public boolean reserveUpload(long bytes, WaitListener listener) {
        if (bytes <= includedInputBytes()) {
            releaseUpload();
            return true;
        }
        if (upload == null) {
            upload = newReservation(MemoryKind.UPLOADS);
            upload.urgent = slot.hasTimeout && waitNanosLeft() <= URGENT_WAIT_NANOS_MAX;
        }
        return resizeOrWait(upload, bytes, listener);
    }

    private long waitNanosLeft() {
        return slot.waitEndNanos - System.nanoTime();
    }

    /** Returns whether a call with a short timeout waits for the memory of this call's upload. */
    public boolean blocksUrgentUpload() {
        return upload != null && client().account().hasUrgentWaiterBehind(upload);
    }

    /** Call this when the request is parsed or dropped. */
    public void releaseUpload() {
        if (upload != null) {
            upload.clear();
        }
    }

    /** Reserves a request that is about to be parsed, as {@link #resizeOrWait} does. */
    public boolean reserveRequest(long bytes, WaitListener listener) {
        if (bytes <= INCLUDED_BYTES) {
            releaseRequest();
            return true;
        }
        if (request == null) {
            request = newReservation(MemoryKind.REQUESTS);
        }
        return resizeOrWait(request, bytes, listener);
    }

    /** Returns what is reserved for the parsed request and its copies. */
    public long requestBytes() {
        return request == null ? 0 : request.bytes();
    }

    /** Keeps the request charged, even if the call ends, until the result has run. Any thread. */
    public synchronized Runnable pinRequest() {
        Reservation pinned = request;
        return pinned != null && reservations.remove(pinned) ? () -> unpin(pinned) : () -> {};
    }

    private synchronized void unpin(Reservation pinned) {
        if (closed) {
            pinned.close();
        } else {
            reservations.add(pinned);
        }
    }

    /** Call this when the service is done with the request. A pinned request stays charged. */
    public void releaseRequest() {
        if (request != null) {
            clearIfOwned(request);
        }
    }

    private synchronized void clearIfOwned(Reservation reservation) {
        if (reservations.contains(reservation)) {
            reservation.clear();
        }
    }

    /** Returns the reservation of the call's response, which service and transport share. */
    public synchronized Reservation response() {
        if (response == null) {
            response = newReservation(MemoryKind.RESPONSES);
        }
        return response;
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
            MemoryKind kind = reservation.quota.kind;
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
            waitTimer = slot.loop.schedule(this::giveUp, waitNanosLeft(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void giveUp() {
        waitTimer = null;
        for (Reservation reservation : reservations) {
            WaitListener listener = reservation.deadlineListener;
            reservation.deadlineListener = null;
            if (listener != null && reservation.cancelWait()) {
                client().account().reportShortage(reservation.quota.kind);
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

    /**
     * Keeps the call itself charged beyond its end, for work that cannot be cancelled and refers to
     * it. Call it on the event loop, and run the result when that work is done.
     */
    public synchronized Runnable pinCall() {
        if (call != null && call.bytes() > 0 && reservations.remove(call)) {
            return call::close;
        }
        AtomicLong pinned = new AtomicLong(slot.slotBytes);
        slot.slotBytes = 0;
        return () -> client().account().freeSlotBytes.addAndGet(pinned.getAndSet(0));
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
                .ifPresent(largest -> client().account().reportShortage(largest.quota.kind));
    }

    /**
     * Returns whether others lack the memory of one of this call's reservations. A response that
     * waits for its connection does not yield to further responses on it, which would only wait
     * too.
     */
    public synchronized boolean isContended(Reservation held) {
        return (held.equals(response) && slot.waitsForConnection())
                ? held.isContendedByOtherClients()
                : held.isContended();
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
