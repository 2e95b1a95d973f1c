package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Agent;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.LockSupport;

/**
 * Asks for the next turn of an {@link Agent}. Raising the signal is cheap and idempotent, and a
 * signal raised between two turns is never lost. It uses volatile fields and parking, because a
 * lock would cost more than the handoff itself.
 */
public final class WakeSignal implements Runnable {
    private volatile boolean raised;
    private volatile boolean deferred;
    private volatile @Nullable Runnable waiter;

    /** Published by the write of {@code waiter}. */
    private @Nullable Thread parked;

    private final Runnable unpark = this::unpark;

    /**
     * Raises the signal. The agent's next turn sees everything that was queued before this call.
     */
    @Override
    public void run() {
        if (!raised) {
            raised = true;
            wake();
        }
    }

    private void unpark() {
        LockSupport.unpark(parked);
    }

    private void wake() {
        Runnable idle = waiter;
        if (raised && !deferred && idle != null) {
            idle.run();
        }
    }

    /** Holds wake-ups back until {@link #resume}. For one thread only. */
    public void defer() {
        deferred = true;
    }

    public void resume() {
        deferred = false;
        wake();
    }

    /** With all cores busy, a producer often queues more work meanwhile, which saves a park. */
    @SuppressWarnings("ThreadPriorityCheck") // The yield only saves time.
    void yieldUnlessRaised() {
        if (!raised) {
            Thread.yield();
        }
    }

    /** Waits until the signal is raised or {@code nanos} have passed, then clears it. */
    void await(long nanos) {
        parked = Thread.currentThread();
        if (arm(unpark)) {
            LockSupport.parkNanos(this, nanos);
        }
        clear();
    }

    /**
     * Makes the signal call {@code onRaised}, which must not block, until {@link #clear}.
     *
     * @return false if the signal is already raised, so that the agent must not wait
     */
    public boolean arm(Runnable onRaised) {
        waiter = onRaised;
        return !raised;
    }

    /** Ends a wait. The agent must get a turn afterwards. */
    public void clear() {
        waiter = null;
        raised = false;
    }
}
