package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/**
 * The jobs that wait for a thread, oldest first. It links the jobs themselves, so that a wake-up
 * needs no memory. The lock of this object guards it; a subclass provides the threads.
 */
abstract class RunQueue {
    /** The turn of an agent, or a task of an executor. Its queue guards the fields. */
    static final class Job {
        private final BooleanSupplier work;

        long queuedNanos;
        private @Nullable Job next;

        Job(BooleanSupplier work) {
            this.work = work;
        }

        /** Never throws, and returns whether the caller must queue the job again. */
        boolean run() {
            return work.getAsBoolean();
        }
    }

    private @Nullable Job head;
    private @Nullable Job tail;
    private int size;

    /** Queues a job that is in no queue, and sees that it runs. Any thread; never blocks. */
    abstract void submit(Job job);

    final void add(Job job) {
        if (tail == null) {
            head = job;
        } else {
            tail.next = job;
        }
        tail = job;
        size++;
    }

    final @Nullable Job poll() {
        Job first = head;
        if (first != null) {
            head = first.next;
            first.next = null;
            tail = head == null ? null : tail;
            size--;
        }
        return first;
    }

    final @Nullable Job peek() {
        return head;
    }

    final int size() {
        return size;
    }
}
