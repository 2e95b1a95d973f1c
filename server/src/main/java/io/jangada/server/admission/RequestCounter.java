package io.jangada.server.admission;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts the bytes of one gRPC request as they arrive, and makes the complete request wait for its
 * turn. A small request never touches the shared limit. Owned by the call's event loop.
 */
public final class RequestCounter {
    /** How long a complete request waits for its turn. */
    private static final long WAIT_SECONDS_MAX = 5;

    private final RequestMemoryLimit limit;
    private final ScheduledExecutorService eventLoop;
    private int uncountedBytes;
    private RequestMemoryLimit.@Nullable Reservation reservation;
    private @Nullable Future<?> waitTimer;

    public RequestCounter(RequestMemoryLimit limit, ScheduledExecutorService eventLoop) {
        this.limit = limit;
        this.eventLoop = eventLoop;
    }

    /** Returns false if there is no room for these bytes; the request must then be rejected. */
    public boolean tryAdd(int bytes) {
        if (reservation != null) {
            return reservation.tryAdd(bytes);
        }
        uncountedBytes += bytes;
        if (uncountedBytes <= RequestMemoryLimit.UNCOUNTED_BYTES) {
            return true;
        }
        reservation = limit.newWaitingReservation();
        return reservation.tryAdd(uncountedBytes);
    }

    /**
     * Calls {@code onWaitEnded} once, possibly before this method returns: with true when the
     * request may be processed, or with false if it has to be rejected or was released.
     */
    public void awaitTurn(Consumer<Boolean> onWaitEnded) {
        Consumer<Boolean> onEventLoop =
                hasTurn ->
                        eventLoop.execute(() -> {
                            if (waitTimer != null) {
                                waitTimer.cancel(false);
                            }
                            onWaitEnded.accept(hasTurn);
                        });
        if (reservation == null || reservation.tryTakeTurn(onEventLoop)) {
            onWaitEnded.accept(true);
        } else {
            waitTimer = eventLoop.schedule(reservation::giveUp, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        }
    }

    /** Gives the request's memory back. Idempotent. */
    public void release() {
        if (reservation != null) {
            reservation.release();
        }
    }
}
