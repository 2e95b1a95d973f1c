package io.jangada.node.internal.thread;

import io.jangada.node.internal.runtime.Agent;
import io.jangada.node.internal.runtime.Clock;

import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The deadlines of a {@link Scheduler}. A turn fires one that is due. Thread-safe. */
final class TimerQueue implements Agent {
    /** Longer than any timeout or interval of a member, and too short to overflow. */
    private static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(1000);

    private final Clock clock;
    private final long originNanos;
    private final Runnable wake;

    // Guarded by this.
    private final TreeSet<Deadline> pending = new TreeSet<>();
    private long lastSequence;

    TimerQueue(Clock clock, Runnable wake) {
        this.clock = clock;
        this.originNanos = clock.now();
        this.wake = wake;
    }

    /** A reusable timer, whose task must not block. */
    final class Deadline implements Comparable<Deadline> {
        private final Runnable task;

        /** Since the queue's origin; {@link Long#MAX_VALUE} while the timer is not set. */
        private volatile long dueNanos = Long.MAX_VALUE;

        private long sequence;

        private Deadline(Runnable task) {
            this.task = task;
        }

        /** Keeps an earlier deadline, since a spare turn costs less than moving it in each turn. */
        void fireWithin(long delayNanos) {
            if (delayNanos < NEVER_NANOS) {
                long due = elapsedNanos() + delayNanos;
                if (due < dueNanos && advance(this, due)) {
                    wake.run();
                }
            }
        }

        @Override
        public int compareTo(Deadline other) {
            int order = Long.compare(dueNanos, other.dueNanos);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }

        void cancel() {
            remove(this);
        }
    }

    Deadline newDeadline(Runnable task) {
        return new Deadline(task);
    }

    private long elapsedNanos() {
        return clock.now() - originNanos;
    }

    /** Returns whether the deadline has become the first. */
    private synchronized boolean advance(Deadline deadline, long due) {
        if (due >= deadline.dueNanos) {
            return false;
        }
        pending.remove(deadline);
        deadline.dueNanos = due;
        deadline.sequence = ++lastSequence;
        try {
            pending.add(deadline);
        } catch (OutOfMemoryError full) {
            deadline.dueNanos = Long.MAX_VALUE;
            throw full;
        }
        return pending.first().equals(deadline);
    }

    private synchronized void remove(Deadline deadline) {
        pending.remove(deadline);
        deadline.dueNanos = Long.MAX_VALUE;
    }

    @Override
    public boolean doWork() {
        Deadline due;
        synchronized (this) {
            if (patience(1) > 0) {
                return false;
            }
            due = pending.first();
            remove(due);
        }
        due.task.run();
        return true;
    }

    @Override
    public synchronized long patience(long usualNanos) {
        return pending.isEmpty()
                ? usualNanos
                : Math.clamp(pending.first().dueNanos - elapsedNanos(), 0, usualNanos);
    }
}
