package io.jangada.node;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.LockSupport;

/**
 * Wakes the one thread that turns a part. Raising is cheap and idempotent; a raise between two
 * turns is never lost. Volatile fields and parking, since a lock per hand-over would cost more than
 * the hand-over.
 */
final class Signal implements Runnable {
    private volatile boolean raised;
    private volatile boolean held;
    private volatile @Nullable Thread waiting;

    /**
     * Raises the signal; whatever was put into the part's queue before is seen by its next turn.
     */
    @Override
    public void run() {
        if (!raised) {
            raised = true;
            wake();
        }
    }

    private void wake() {
        Thread thread = waiting;
        if (raised && !held && thread != null) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * {@code part}, within whose turns this wakes nobody, but when each is over. For one part only.
     */
    Part heldBy(Part part) {
        return new Part() {
            @Override
            public boolean turn() {
                held = true;
                try {
                    return part.turn();
                } finally {
                    held = false;
                    wake();
                }
            }

            @Override
            public long patience(long usual) {
                return part.patience(usual);
            }
        };
    }

    /** Waits until the signal is raised or {@code nanos} have passed; lowers it. */
    void await(long nanos) {
        waiting = Thread.currentThread();
        if (!raised) {
            LockSupport.parkNanos(this, nanos);
        }
        waiting = null;
        raised = false;
    }
}
