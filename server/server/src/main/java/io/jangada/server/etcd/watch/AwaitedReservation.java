package io.jangada.server.etcd.watch;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import org.jspecify.annotations.Nullable;

/**
 * A reservation of a call that its owner may ask for again and again without losing its place in
 * the queue. No deadline ends the wait, since that would end all watchers of the stream. Owned by
 * the call's event loop.
 */
final class AwaitedReservation {
    private final CallContext call;
    private final MemoryKind kind;
    private final Runnable retry;

    /** Created at the first use, which most streams never have. */
    private @Nullable Reservation reservation;

    private long wantedBytes;

    /**
     * @param retry runs on the event loop after a wait
     */
    AwaitedReservation(CallContext call, MemoryKind kind, Runnable retry) {
        this.call = call;
        this.kind = kind;
        this.retry = retry;
    }

    private Reservation reservation() {
        if (reservation == null) {
            reservation = call.memory().newReservation(kind);
        }
        return reservation;
    }

    /** Returns whether {@code bytes} are reserved, and otherwise waits for them. */
    boolean reserveOrWait(long bytes) {
        if (bytes == wantedBytes) {
            return reservation().bytes() == bytes;
        }
        wantedBytes = bytes;
        return reservation().resizeOrWait(bytes, () -> call.execute(retry));
    }

    /** Reserves {@code bytes} if there is room now. */
    boolean tryReserve(long bytes) {
        boolean reserved = reservation().tryResize(bytes);
        wantedBytes = reservation().bytes();
        return reserved;
    }

    /** See {@link Reservation#tryResizeSpare}. */
    boolean tryReserveSpare(long bytes) {
        boolean reserved = reservation().tryResizeSpare(bytes);
        wantedBytes = reservation().bytes();
        return reserved;
    }

    /** Releases the bytes, or ends the wait. */
    void clear() {
        if (wantedBytes > 0) {
            wantedBytes = 0;
            reservation().clear();
        }
    }
}
