package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Part;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.LockSupport;

/**
 * Asks for the next turn of a {@link Part}. Raising the signal is cheap and idempotent, and a
 * signal raised between two turns is never lost. It uses volatile fields and parking, because a
 * lock would cost more than the handoff itself.
 */
public final class WakeSignal implements Runnable {
    private volatile boolean raised;
    private volatile boolean deferred;
    private volatile @Nullable Runnable waiter;

    /** Raises the signal. The part's next turn sees everything that was queued before this call. */
    @Override
    public void run() {
        if (!raised) {
            raised = true;
            wake();
        }
    }

    private void wake() {
        Runnable idle = waiter;
        if (raised && !deferred && idle != null) {
            idle.run();
        }
    }

    /**
     * Wraps {@code part} so that this signal's wake-ups are deferred to the end of each of its
     * turns. Use it for one part only.
     */
    public Part deferDuring(Part part) {
        return new Part() {
            @Override
            public boolean turn() {
                deferred = true;
                try {
                    return part.turn();
                } finally {
                    deferred = false;
                    wake();
                }
            }

            @Override
            public long patience(long defaultNanos) {
                return part.patience(defaultNanos);
            }
        };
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
        Thread thread = Thread.currentThread();
        if (arm(() -> LockSupport.unpark(thread))) {
            LockSupport.parkNanos(this, nanos);
        }
        clear();
    }

    /**
     * Makes the signal call {@code onRaised}, which must not block, until {@link #clear}.
     *
     * @return false if the signal is already raised, so that the part must not wait
     */
    public boolean arm(Runnable onRaised) {
        waiter = onRaised;
        return !raised;
    }

    /** Ends a wait. The part must get a turn afterwards. */
    public void clear() {
        waiter = null;
        raised = false;
    }
}
