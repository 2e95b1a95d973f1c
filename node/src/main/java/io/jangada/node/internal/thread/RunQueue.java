package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

/**
 * The parts that wait for a turn, oldest first. It links the parts themselves, so that a wake-up
 * needs no memory. The lock of this object guards it; a subclass provides the threads.
 */
abstract class RunQueue {
    private @Nullable ScheduledPart head;
    private @Nullable ScheduledPart tail;
    private int size;

    /** Queues a part that is in no queue, and sees to its turn. Any thread; never blocks. */
    abstract void submit(ScheduledPart part);

    final void add(ScheduledPart part) {
        if (tail == null) {
            head = part;
        } else {
            tail.next = part;
        }
        tail = part;
        size++;
    }

    final @Nullable ScheduledPart poll() {
        ScheduledPart first = head;
        if (first != null) {
            head = first.next;
            first.next = null;
            tail = head == null ? null : tail;
            size--;
        }
        return first;
    }

    final @Nullable ScheduledPart peek() {
        return head;
    }

    final int size() {
        return size;
    }
}
