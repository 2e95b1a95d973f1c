package io.jangada.frontend.memory;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The owner of one call's reservations, which closes them all when the call ends. Thread-safe,
 * except for the methods on admission, contention and the request, which belong to the call's event
 * loop.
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

    /** A transport that can make a call smaller when it stays open. */
    public interface Compactable {
        /** Drops what only the start of the call needs, and returns the heap of the rest. */
        long compact();
    }

    /** What a call holds together with other calls. It counts for the call's stall rule. */
    public interface SharedHoldings {
        long bytes();

        boolean isContended();

        /** Returns whether the call keeps the store from discarding compacted history. */
        boolean pinsHistory();
    }

    private final ClientMemory client;
    private final ScheduledExecutorService eventLoop;
    private final BooleanSupplier vital;
    private final long callBytes;

    // Guarded by this.
    private final List<Reservation> reservations = new ArrayList<>(2);
    private @Nullable Future<?> waitTimer;
    private @Nullable Reservation response;
    private BooleanSupplier waitsForConnection = () -> false;
    private boolean hasDeadline;
    private long waitEndNanos;
    private volatile boolean closed;

    /** Whether the call counts for its connection's {@link FairShare}. */
    private volatile boolean inFlight;

    // Owned by the event loop.
    private @Nullable Reservation call;
    private long streamBytes;
    private @Nullable Compactable transport;
    private @Nullable SharedHoldings shared;
    private @Nullable Reservation backlog;
    private @Nullable Reservation vitalBacklog;
    private @Nullable Reservation upload;
    private @Nullable Reservation request;
    private @Nullable Reservation unsent;
    private boolean yieldsToOthers = true;

    /**
     * @param headerBytes the heap of the request's headers
     * @param vital whether the call may use {@link MemoryKind#RESERVE}
     */
    public CallMemory(
            ClientMemory client,
            ScheduledExecutorService eventLoop,
            long headerBytes,
            BooleanSupplier vital) {
        this.client = client;
        this.eventLoop = eventLoop;
        this.callBytes = CALL_BYTES + headerBytes;
        this.vital = vital;
    }

    public ClientMemory client() {
        return client;
    }

    /** Returns an empty reservation that lasts as long as the call, so a stream must reuse it. */
    public synchronized Reservation newReservation(MemoryKind kind) {
        Reservation reservation = client.newReservation(kind);
        if (closed) {
            reservation.close();
        } else {
            reservations.add(reservation);
        }
        return reservation;
    }

    /** Reserves the call itself. Returns false if too many calls are in flight. */
    public boolean tryAdmit() {
        client.share.beginCall();
        inFlight = true;
        return reportUnless(tryReserveCall(MemoryKind.CALLS, callBytes), MemoryKind.CALLS);
    }

    private boolean reportUnless(boolean reserved, MemoryKind kind) {
        if (!reserved) {
            client.account().reportShortage(kind);
        }
        return reserved;
    }

    /** Sets the transport that {@link #tryStayOpen} compacts. */
    public void setCompactable(Compactable compactable) {
        transport = compactable;
    }

    /**
     * Thousands of calls stay open and are mostly idle, so they pay for input while they hold it.
     */
    private long includedInputBytes() {
        return transport != null && streamBytes > 0 ? OPEN_INCLUDED_BYTES : INCLUDED_BYTES;
    }

    /**
     * Returns the level up to which this call may fill the headroom of a limit that is reached. It
     * is 0 if its connection has many calls in flight, or if the call stays open or has ended.
     */
    public long shareOf(long headroom) {
        return inFlight ? client.share.of(headroom) : 0;
    }

    private synchronized void endFlight() {
        if (inFlight) {
            inFlight = false;
            client.share.endCall(/* admitted= */ call != null);
        }
    }

    /** A vital call leaves the headroom to others, because it has the reserve. */
    private boolean tryResizeWithHeadroom(Reservation reservation, long bytes) {
        MemoryAccount account = client.account();
        return reservation.tryResize(bytes)
                || (reservation.lane.kind.mode == MemoryKind.Mode.TRANSIENT
                        && !vital.getAsBoolean()
                        && account.tryGrowIntoHeadroom(
                                reservation, bytes, shareOf(account.headroomBytes())));
    }

    /**
     * Moves a call that may stay open without progress to {@link MemoryKind#STREAMS}, so that it
     * holds nothing that others wait for.
     *
     * @param extraBytes what the service keeps for the call, including what it keeps of its request
     */
    public boolean tryStayOpen(long extraBytes) {
        long bytes =
                extraBytes
                        + (transport == null
                                ? callBytes
                                : transport.compact() + OPEN_INCLUDED_BYTES);
        boolean reserved = tryReserveCall(MemoryKind.STREAMS, bytes);
        if (reserved) {
            streamBytes = bytes;
            endFlight();
            releaseRequest();
        }
        return reportUnless(reserved, MemoryKind.STREAMS);
    }

    private boolean tryReserveCall(MemoryKind kind, long bytes) {
        Reservation next = newReservation(kind);
        if (!tryResizeWithHeadroom(next, bytes)) {
            return kind != MemoryKind.RESERVE
                    && vital.getAsBoolean()
                    && tryReserveCall(MemoryKind.RESERVE, bytes);
        }
        if (call != null) {
            discard(call);
        }
        call = next;
        return true;
    }

    private synchronized void discard(Reservation reservation) {
        reservation.close();
        reservations.remove(reservation);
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
        boolean inStream = streamBytes > 0 && call != null && call.tryResize(streamBytes + needed);
        boolean reserved = tryResizeWithHeadroom(backlog, inStream ? 0 : needed);
        if (!reserved && vitalBacklog == null && vital.getAsBoolean()) {
            vitalBacklog = newReservation(MemoryKind.RESERVE);
        }
        return reportUnless(
                vitalBacklog == null ? reserved : vitalBacklog.tryResize(reserved ? 0 : needed),
                MemoryKind.BACKLOG);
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
            upload.urgent = isUrgent();
        }
        return resizeOrWait(upload, bytes, listener);
    }

    private synchronized boolean isUrgent() {
        return hasDeadline && waitEndNanos - System.nanoTime() <= URGENT_WAIT_NANOS_MAX;
    }

    /** Returns whether a call with a short timeout waits for the memory of this call's upload. */
    public boolean blocksUrgentUpload() {
        return upload != null && client.account().hasUrgentWaiterBehind(upload);
    }

    /** Call this before a stalled request is dropped, so that new ones pass those that wait. */
    public void onUploadStalled() {
        if (upload != null) {
            client.account().onStalled(upload);
        }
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
            MemoryKind kind = reservation.lane.kind;
            if (kind == MemoryKind.RESPONSES || kind == MemoryKind.EVENTS) {
                bytes += reservation.bytes();
            }
        }
        return bytes;
    }

    /**
     * Ends all waits when three quarters of the call's timeout have passed. Under lasting overload,
     * every call would otherwise get its turn just too late to finish.
     */
    public synchronized void setTimeout(long timeoutNanos) {
        hasDeadline = true;
        waitEndNanos = System.nanoTime() + timeoutNanos / 4 * 3;
    }

    /** Returns false once the call has ended, or its {@link #setTimeout timeout} ends its waits. */
    public synchronized boolean mayWait() {
        return !closed && (!hasDeadline || System.nanoTime() - waitEndNanos < 0);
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
        eventLoop.execute(() -> {
            if (!closed) {
                listener.onWaitEnded(granted);
            }
        });
    }

    private synchronized void limitWait(Reservation reservation, WaitListener listener) {
        if (!hasDeadline || closed) {
            return;
        }
        reservation.deadlineListener = listener;
        if (waitTimer == null) {
            waitTimer =
                    eventLoop.schedule(
                            this::giveUp, waitEndNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void giveUp() {
        waitTimer = null;
        for (Reservation reservation : reservations) {
            WaitListener listener = reservation.deadlineListener;
            reservation.deadlineListener = null;
            if (listener != null && reservation.cancelWait()) {
                client.account().reportShortage(reservation.lane.kind);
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
     * it. Call it on the event loop, and close the result when that work is done.
     */
    public synchronized Reservation detachCall() {
        return call != null && reservations.remove(call)
                ? call
                : client.newReservation(MemoryKind.CALLS);
    }

    /** Returns what the call holds, of all kinds. */
    public synchronized long bytes() {
        return reservations.stream().mapToLong(Reservation::bytes).sum()
                + (shared == null ? 0 : shared.bytes());
    }

    /** Returns whether other calls lack memory that this one holds. */
    public synchronized boolean isContended() {
        return yieldsToOthers
                && (reservations.stream().anyMatch(this::isContended)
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
                .ifPresent(largest -> client.account().reportShortage(largest.lane.kind));
    }

    /**
     * Returns whether others lack the memory of one of this call's reservations. A response that
     * waits for its connection does not yield to further responses on it, which would only wait
     * too.
     */
    public synchronized boolean isContended(Reservation held) {
        return (held.equals(response) && waitsForConnection.getAsBoolean())
                ? held.isContendedByOtherClients()
                : held.isContended();
    }

    /** Sets the test for whether the client is ready for more than its connection carries. */
    public synchronized void setWaitsForConnection(BooleanSupplier test) {
        waitsForConnection = test;
    }

    /** Releases everything. Only the call's transport may do so. */
    public synchronized void close() {
        closed = true;
        endFlight();
        if (waitTimer != null) {
            waitTimer.cancel(false);
        }
        reservations.forEach(Reservation::close);
        reservations.clear();
    }
}
