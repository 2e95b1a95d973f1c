package io.jangada.server.etcd.watch;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * A stream's place in the queue for {@link MemoryKind#EVENTS}. The watch thread cannot wait, so it
 * blocks the stream and drops the response. The event loop waits for that much memory, and the
 * watch thread uses it when it has read the events again. Thread-safe.
 */
final class EventMemoryWaiter {
    /** How long granted memory is kept for a watcher, which may be gone or compacted by now. */
    private static final long UNUSED_SECONDS_MAX = 1;

    /** A response that is this many times smaller than the turn is another watcher's. */
    private static final int SMALLER_FACTOR = 4;

    /**
     * After this wait, a client that has read as much as it now wants passes the others. Each of
     * those may turn out to be stalled, and then takes seconds to give its turn back.
     */
    private static final long EXPEDITE_SECONDS = 1;

    private final CallContext call;
    private volatile boolean blocked;
    private volatile @Nullable Reservation turn;

    // Guarded by this.
    private long wantedBytes;
    private boolean waiting;

    EventMemoryWaiter(CallContext call) {
        this.call = call;
    }

    /** Whether the stream takes no events until {@link #tryUnblock} succeeds. */
    boolean isBlocked() {
        return blocked;
    }

    /** Whether a wait has ended with memory that no response has used yet. */
    boolean isGranted() {
        return turn != null;
    }

    /** Blocks the stream until it has sent its backlog and {@code bytes} are granted. */
    synchronized void block(long bytes) {
        // The events of a busy range grow during each wait.
        wantedBytes = turn == null ? bytes : 2 * bytes;
        blocked = true;
        giveUp();
    }

    /** Returns a reservation that the caller must close, or null if there is no room. */
    synchronized @Nullable Reservation tryReserve(long bytes) {
        Reservation granted = turn;
        if (granted == null || SMALLER_FACTOR * bytes < granted.bytes()) {
            Reservation fresh = newReservation();
            if (fresh.tryResize(bytes)) {
                return fresh;
            }
        }
        if (granted == null || !granted.tryResize(bytes)) {
            return null;
        }
        turn = null;
        return granted;
    }

    private Reservation newReservation() {
        return call.memory().client().newReservation(MemoryKind.EVENTS);
    }

    /**
     * Returns whether the stream is unblocked at once. Otherwise {@code onUnblocked} runs later.
     * Called on the event loop, when the client has read everything.
     *
     * @param readBytes what the client has read on this stream
     */
    synchronized boolean tryUnblock(long readBytes, Runnable onUnblocked) {
        if (wantedBytes == 0) {
            blocked = false;
        } else if (!waiting) {
            Reservation next = newReservation();
            turn = next;
            waiting = true;
            Runnable resume =
                    () -> {
                        onGranted(next);
                        onUnblocked.run();
                    };
            if (next.resizeOrWait(wantedBytes, () -> call.execute(resume))) {
                onGranted(next);
            } else if (readBytes >= wantedBytes) {
                var _ = call.schedule(next::expedite, EXPEDITE_SECONDS, TimeUnit.SECONDS);
            }
        }
        return !blocked;
    }

    private synchronized void onGranted(Reservation granted) {
        waiting = false;
        blocked = false;
        var _ = call.schedule(() -> expire(granted), UNUSED_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private synchronized void expire(Reservation granted) {
        if (granted.equals(turn)) {
            turn = null;
            granted.close();
        }
    }

    /** Releases the memory or the place in the queue, if the stream has one. */
    void giveUp() {
        Reservation unused = turn;
        if (unused != null) {
            expire(unused);
        }
    }
}
