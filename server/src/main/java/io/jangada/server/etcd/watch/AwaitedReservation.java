package io.jangada.server.etcd.watch;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

/**
 * A reservation of a call that its owner may ask for again and again without losing its place in
 * the queue. No deadline ends the wait, since that would end all watchers of the stream. Owned by
 * the call's event loop.
 */
final class AwaitedReservation {
    private final Reservation reservation;
    private final Runnable onGranted;
    private long wantedBytes;

    /**
     * @param retry runs on the event loop after a wait
     */
    AwaitedReservation(CallContext call, MemoryKind kind, Runnable retry) {
        this.reservation = call.memory().newReservation(kind);
        this.onGranted = () -> call.execute(retry);
    }

    /** Returns whether {@code bytes} are reserved, and otherwise waits for them. */
    boolean reserveOrWait(long bytes) {
        if (bytes == wantedBytes) {
            return reservation.bytes() == bytes;
        }
        wantedBytes = bytes;
        return reservation.resizeOrWait(bytes, onGranted);
    }

    /** Reserves {@code bytes} if there is room now. */
    boolean tryReserve(long bytes) {
        boolean reserved = reservation.tryResize(bytes);
        wantedBytes = reservation.bytes();
        return reserved;
    }

    /** Releases the bytes, or ends the wait. */
    void clear() {
        if (wantedBytes > 0) {
            wantedBytes = 0;
            reservation.clear();
        }
    }
}
