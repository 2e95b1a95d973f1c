package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** An agent on shared threads. It is idle, or in its queue once, or in a turn. */
final class QueuedAgent extends Job implements PlacedAgent {
    private static final long REPORT_RETRY_NANOS = 10_000_000;
    private static final int REPORT_ATTEMPTS_MAX = 100;

    private final Spec spec;
    private final RunQueue queue;
    private final Runnable wake = this::wake;
    private final TimerQueue.Deadline timer;
    private final AtomicBoolean idle = new AtomicBoolean(true);
    private volatile boolean stopped;

    /** The thread that is in a turn. It holds this object's monitor meanwhile. */
    private volatile @Nullable Thread turning;

    QueuedAgent(Spec spec, RunQueue queue, TimerQueue timers) {
        this.spec = spec;
        this.queue = queue;
        this.timer = timers.newDeadline(wake);
    }

    @Override
    public Spec spec() {
        return spec;
    }

    @Override
    public void start() {
        wake();
    }

    void wake() {
        if (idle.compareAndSet(true, false)) {
            queue.submit(this);
        }
    }

    @Override
    synchronized boolean run() {
        if (stopped) {
            return false;
        }
        turning = Thread.currentThread();
        try {
            spec.signal().clear();
            boolean busy = spec.agent().doWork();
            if (busy && spec.nonBlocking() && !stopped) {
                busy =
                        spec.agent()
                                .doWork(); // Usually empty, and cheaper than a poll of the sockets.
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
        long idleNanos = spec.agent().patience(spec.idleNanosMax());
        idle.set(true); // First, so that a timer which fires from here on queues the agent.
        timer.fireWithin(idleNanos);
        return spec.signal().arm(wake) || !idle.compareAndSet(true, false);
    }

    /** Reports the failure. A non-blocking agent gets a last turn, in which a driver stops. */
    private void fail(Throwable cause) {
        for (int attempt = 0; attempt < REPORT_ATTEMPTS_MAX && !stopped; attempt++) {
            try {
                spec.onFailure().accept(cause);
                if (spec.nonBlocking()) {
                    spec.agent().doWork();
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

    @Override
    public void startNoMoreTurns() {
        stopped = true;
    }

    @Override
    public void awaitTurn(Thread waiting) {
        if (!waiting.equals(turning)) {
            synchronized (this) {
                spec.signal().clear();
            }
        }
        timer.cancel();
    }

    @Override
    public boolean isCallerOnLoop() {
        return queue instanceof EventLoopQueue loop && loop.isInPass();
    }

    @Override
    public @Nullable Thread occupiedThread() {
        return turning;
    }
}
