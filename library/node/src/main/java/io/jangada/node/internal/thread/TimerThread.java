package io.jangada.node.internal.thread;

import io.jangada.node.internal.thread.Place.Pool;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Fires the timers of a {@link Scheduler}, and runs the agents that are placed with them. */
final class TimerThread extends RunQueue {
    private final String name;
    private final BooleanSupplier isStillNeeded;
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final WakeSignal signal = new WakeSignal();
    private final TimerQueue timers = new TimerQueue(System::nanoTime, signal);
    private volatile boolean closed;

    // Guarded by this.
    private @Nullable Thread thread;
    private boolean inTurn;

    /**
     * @param isStillNeeded keeps the timers running after {@link #close}
     */
    TimerThread(String name, BooleanSupplier isStillNeeded) {
        this.name = name;
        this.isStillNeeded = isStillNeeded;
    }

    TimerQueue timers() {
        return timers;
    }

    /** Idempotent. */
    synchronized void start() {
        if (thread == null && !closed) {
            Thread started = Threads.newShared(name, this::run);
            started.setContextClassLoader(classLoader);
            started.start();
            thread = started;
        }
    }

    @Override
    void submit(Job job) {
        synchronized (this) {
            add(job);
        }
        signal.run();
    }

    private void run() {
        while (!closed || isStillNeeded.getAsBoolean()) {
            try {
                boolean fired = timers.doWork();
                if (!runNextJob() && !fired) {
                    signal.await(timers.patience(closed ? Pool.CHECK_NANOS : Long.MAX_VALUE));
                }
            } catch (OutOfMemoryError full) {
                LockSupport.parkNanos(Pool.CHECK_NANOS); // Every member needs this thread.
            }
        }
    }

    private boolean runNextJob() {
        Job job;
        synchronized (this) {
            job = closed ? null : poll();
            inTurn = job != null;
        }
        if (job != null && job.run()) {
            submit(job);
        }
        return job != null;
    }

    /** Starts no more turns, and waits for the thread unless it still has work. */
    void close() {
        Thread idle;
        synchronized (this) {
            closed = true;
            idle = inTurn ? null : thread;
        }
        signal.run();
        if (idle != null && !isStillNeeded.getAsBoolean()) {
            Threads.join(idle, Long.MAX_VALUE);
        }
    }
}
