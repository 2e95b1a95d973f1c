package io.jangada.node.internal.thread;

import io.jangada.node.Part;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/** One part on a {@link SharedScheduler}. It is idle, or in its queue once, or in a turn. */
final class ScheduledPart {
    private static final long REPORT_RETRY_NANOS = 10_000_000;
    private static final int REPORT_ATTEMPTS_MAX = 100;

    /** How a part was started. */
    record Spec(
            String name, Part part, WakeSignal signal, long idleNanosMax, boolean nonBlocking) {}

    /** The next part in the {@link RunQueue}, which guards this field. */
    @Nullable ScheduledPart next;

    /** When an {@link EventLoopQueue} queued the part. That queue guards this field too. */
    long queuedNanos;

    private final Spec spec;
    private final RunQueue queue;
    private final BiConsumer<String, Throwable> onFailure;
    private final Runnable wake = this::wake;
    private final TimerQueue.Deadline timer;
    private final AtomicBoolean idle = new AtomicBoolean(true);
    private volatile boolean stopped;

    /** The thread that is in a turn. It holds this object's monitor meanwhile. */
    private volatile @Nullable Thread turning;

    /**
     * @param onFailure receives the part's name and what it has thrown
     */
    ScheduledPart(
            Spec spec, RunQueue queue, TimerQueue timers, BiConsumer<String, Throwable> onFailure) {
        this.spec = spec;
        this.queue = queue;
        this.onFailure = onFailure;
        this.timer = timers.newDeadline(wake);
    }

    void wake() {
        if (idle.compareAndSet(true, false)) {
            queue.submit(this);
        }
    }

    /** Gives the part its turn, and returns whether the caller must queue it again. */
    synchronized boolean run() {
        if (stopped) {
            return false;
        }
        turning = Thread.currentThread();
        try {
            spec.signal.clear();
            boolean busy = spec.part.turn();
            if (busy && spec.nonBlocking && !stopped) {
                busy = spec.part.turn(); // Usually empty, and cheaper than a poll of the sockets.
            }
            return !stopped && (busy || !sleep());
        } catch (Throwable thrown) {
            fail(thrown);
            return false;
        } finally {
            turning = null;
            Thread.interrupted(); // One member's code must not interrupt that of the next.
        }
    }

    /** Returns false if the signal was raised during the turn. */
    private boolean sleep() {
        long idleNanos = spec.part.patience(spec.idleNanosMax);
        idle.set(true); // First, so that a timer which fires from here on queues the part.
        timer.fireWithin(idleNanos);
        return spec.signal.arm(wake) || !idle.compareAndSet(true, false);
    }

    /** Reports the failure. A non-blocking part gets a last turn, in which a driver stops. */
    private void fail(Throwable cause) {
        for (int attempt = 0; attempt < REPORT_ATTEMPTS_MAX && !stopped; attempt++) {
            try {
                onFailure.accept(spec.name, cause);
                if (spec.nonBlocking) {
                    spec.part.turn();
                }
                stopped = true;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(REPORT_RETRY_NANOS);
            } catch (Throwable again) {
                stopped = true; // The thread belongs to the other members too.
            }
        }
        stopped = true;
    }

    void startNoMoreTurns() {
        stopped = true;
    }

    /** Waits for a turn in progress, unless it is on {@code waiting}. */
    void awaitTurn(Thread waiting) {
        if (!waiting.equals(turning)) {
            synchronized (this) {
                spec.signal.clear();
            }
        }
        timer.cancel();
    }

    String name() {
        return spec.name;
    }

    @Nullable Thread turningThread() {
        return turning;
    }
}
