package io.jangada.server.etcd.rpc;

import io.jangada.server.streaming.StreamedMessage;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The part of the {@link ResponseMemory} that one call holds until it ends. It also ends a call
 * whose client has stopped reading. Thread-safe.
 */
public final class ResponseReservation {
    /** How often a stall is checked within its shortest timeout. */
    private static final int CHECKS_PER_TIMEOUT = 10;

    /**
     * Receives the end of a wait for memory on the call's event loop, unless the call has ended.
     */
    public interface WaitListener {
        void onWaitEnded(boolean granted);
    }

    private final ResponseMemory memory;
    private final CallContext call;

    // Guarded by this.
    private ResponseMemory.Pool pool;
    private long bytes;
    private boolean closed;
    private long awaitedBytes;
    private @Nullable WaitListener listener;
    private @Nullable Future<?> waitTimer;
    private @Nullable StallCheck stallCheck;

    ResponseReservation(ResponseMemory memory, CallContext call) {
        this.memory = memory;
        this.call = call;
        this.pool = memory.small;
    }

    public synchronized long bytes() {
        return bytes;
    }

    /** Changes the size to {@code newBytes}. Returns false, and keeps it, if there is no room. */
    public boolean tryResize(long newBytes) {
        if (!tryMove(newBytes)) {
            memory.recordRefusal();
            return false;
        }
        memory.serveWaiters();
        return true;
    }

    /** Adds memory even beyond the limit, for the response to a write that is already applied. */
    public synchronized void forceGrowTo(long newBytes) {
        if (!closed && newBytes > bytes) {
            pool.add(newBytes - bytes);
            bytes = newBytes;
        }
    }

    private synchronized boolean tryMove(long demand) {
        if (closed) {
            return true; // Whatever the call sends now is dropped.
        }
        long newBytes = Math.min(demand, memory.reservationBytesMax());
        return (newBytes <= ResponseMemory.SMALL_BYTES_MAX && tryMove(memory.small, newBytes))
                || tryMove(memory.general, newBytes);
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean tryMove(ResponseMemory.Pool target, long newBytes) {
        boolean stays = target == pool;
        if (!target.tryAdd(stays ? newBytes - bytes : newBytes)) {
            return false;
        }
        if (!stays) {
            pool.add(-bytes);
            pool = target;
        }
        bytes = newBytes;
        return true;
    }

    /** Changes the size as soon as there is room, or gives up after a timeout. One at a time. */
    public void awaitResize(long newBytes, WaitListener waitListener) {
        synchronized (this) {
            if (closed) {
                return;
            }
            awaitedBytes = newBytes;
            listener = waitListener;
        }
        if (tryTakeAwaited()) {
            endWait(true);
            return;
        }
        if (!memory.addWaiter(this)) {
            endWait(false);
            return;
        }
        synchronized (this) {
            if (waitListener.equals(listener)) {
                waitTimer =
                        call.eventLoop()
                                .schedule(
                                        this::giveUp,
                                        memory.timeouts.waitMax().toNanos(),
                                        TimeUnit.NANOSECONDS);
            }
        }
        memory.serveWaiters();
    }

    private void giveUp() {
        if (memory.removeWaiter(this)) {
            endWait(false);
        }
    }

    synchronized boolean tryTakeAwaited() {
        return tryMove(awaitedBytes);
    }

    synchronized void endWait(boolean granted) {
        WaitListener waiting = listener;
        listener = null;
        if (waitTimer != null) {
            waitTimer.cancel(false);
            waitTimer = null;
        }
        if (waiting != null && !closed) {
            call.eventLoop().execute(() -> waiting.onWaitEnded(granted));
        }
    }

    /**
     * Starts to watch a response that is sent as a whole. Its call is reset if the client does not
     * read it while other responses lack memory.
     */
    @SuppressWarnings("ReferenceEquality")
    public synchronized void watchWhole() {
        // A timer would be a large part of the cost of a get.
        if (pool == memory.general || pool.isHalfFull()) {
            watch(null, false);
        }
    }

    /**
     * Starts to watch a streamed response. It may hold a revision of the store, so its call is also
     * reset after a long stall without any lack of memory.
     */
    public synchronized void watchStreamed(StreamedMessage message) {
        watch(message, true);
    }

    /** Like {@link #watchWhole}, for a streamed response that holds no revision. */
    public synchronized void watchUnpinned(StreamedMessage message) {
        watch(message, false);
    }

    private void watch(@Nullable StreamedMessage message, boolean pinned) {
        stopWatching();
        if (!closed) {
            stallCheck = new StallCheck(message, pinned);
        } else if (message != null) {
            message.close();
        }
    }

    /** Gives the memory back: the client has read the response. */
    public void clear() {
        synchronized (this) {
            stopWatching();
            pool.add(-bytes);
            bytes = 0;
        }
        memory.serveWaiters();
    }

    private void stopWatching() {
        if (stallCheck != null) {
            stallCheck.stop();
            stallCheck = null;
        }
    }

    void close() {
        boolean waits;
        synchronized (this) {
            closed = true;
            waits = listener != null;
        }
        if (waits) {
            giveUp();
        }
        clear();
    }

    /** Runs on the call's event loop. */
    private final class StallCheck {
        private final @Nullable StreamedMessage message;
        private final boolean pinned;
        private final Future<?> timer;
        private long sinceNanos = System.nanoTime();
        private boolean reset;

        StallCheck(@Nullable StreamedMessage message, boolean pinned) {
            this.pinned = pinned;
            this.message = message;
            long period = memory.timeouts.stallUnderPressure().toNanos() / CHECKS_PER_TIMEOUT;
            this.timer =
                    call.eventLoop()
                            .scheduleWithFixedDelay(
                                    this::check, period, period, TimeUnit.NANOSECONDS);
        }

        private void check() {
            ResponseMemory.Timeouts timeouts = memory.timeouts;
            if (reset) {
                // The client does not even read its socket, so the reset cannot be written.
                if (System.nanoTime() - sinceNanos >= timeouts.stallUnderPressure().toNanos() / 5) {
                    call.closeConnection();
                }
                return;
            }
            long stalled =
                    message != null ? message.stalledNanos() : System.nanoTime() - sinceNanos;
            if ((stalled >= timeouts.stallUnderPressure().toNanos() && memory.isUnderPressure())
                    || (pinned && stalled >= timeouts.stallMax().toNanos())) {
                reset = true;
                sinceNanos = System.nanoTime();
                call.reset();
            }
        }

        void stop() {
            timer.cancel(false);
            if (message != null) {
                message.close();
            }
        }
    }
}
