package io.jangada.server.etcd.activity;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.KeyRange;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Counts a member's traffic in consecutive windows, for as long as a client reads them. Otherwise
 * it has no timer and no memory, and a call costs one volatile read. Thread-safe.
 */
public final class ActivitySampler {
    static final Duration WINDOW = Duration.ofSeconds(2);

    /** Sampling ends after this many windows without a read. */
    static final int UNREAD_WINDOWS_MAX = 3;

    /** Two windows in which every counter has the longest keys and names. */
    static final long MEMORY_BYTES = 1 << 20;

    private final Reservation memory;
    private final LongSupplier clock;

    /** Null while sampling is off. */
    private volatile @Nullable ActivityWindow current;

    // Guarded by this.
    private @Nullable ActivityWindow complete;
    private long completeNanos;
    private long currentStartNanos;
    private int unreadWindows;

    /**
     * @param window the last complete window, or an empty one with a length of zero
     * @param nextNanos the time until the next is complete
     */
    record Sample(ActivityWindow window, long lengthNanos, long nextNanos) {}

    /**
     * @param clock a monotonic clock in nanoseconds
     */
    public ActivitySampler(MemoryAccount account, LongSupplier clock) {
        this.memory = account.newClient().newReservation(MemoryKind.STREAMS);
        this.clock = clock;
    }

    public boolean isSampling() {
        return current != null;
    }

    /** Returns the window that counts now, or null while sampling is off. */
    @Nullable ActivityWindow current() {
        return current;
    }

    /** Counts events that are sent to a watcher of {@code user}. */
    public void recordEvents(
            CallContext call, String user, KeyRange keyRange, int events, long bytes) {
        ActivityWindow window = current;
        if (window != null) {
            window.addEvents(ClientName.of(call, user), keyRange, events, bytes);
        }
    }

    /**
     * Starts or prolongs sampling. Returns null if there is no memory for it.
     *
     * @param timer runs a task after {@link #WINDOW}
     */
    synchronized @Nullable Sample read(Executor timer) {
        long now = clock.getAsLong();
        if (current == null) {
            // An operator needs this most when a client's streams have taken all that they may.
            if (!memory.tryOverdraw(MEMORY_BYTES)) {
                return null;
            }
            beginWindow(now, timer);
        }
        unreadWindows = 0;
        long nextNanos = Math.max(0, WINDOW.toNanos() - (now - currentStartNanos));
        return complete == null
                ? new Sample(new ActivityWindow(), 0, nextNanos)
                : new Sample(complete, completeNanos, nextNanos);
    }

    private void beginWindow(long now, Executor timer) {
        timer.execute(() -> endWindow(timer));
        currentStartNanos = now;
        current = new ActivityWindow();
    }

    private synchronized void endWindow(Executor timer) {
        if (++unreadWindows > UNREAD_WINDOWS_MAX) {
            current = null;
            complete = null;
            memory.clear();
            return;
        }
        long now = clock.getAsLong();
        complete = current;
        completeNanos = now - currentStartNanos;
        beginWindow(now, timer);
    }
}
