package io.jangada.simtools.hosts;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The virtual time of one seed, and the tasks of all its processes. One thread runs them. */
final class EventQueue {
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.<Event>comparingLong(event -> event.dueNanos)
                            .thenComparingLong(event -> event.number));
    private long nowNanos;
    private long count;
    private @Nullable SimLoop current;

    /** A task, which can be cancelled until it begins. */
    final class Event extends CompletableFuture<Boolean> {
        private final SimLoop loop;
        private final Runnable task;
        private final long number = ++count;
        private final long dueNanos;

        private Event(SimLoop loop, long dueNanos, Runnable task) {
            this.loop = loop;
            this.dueNanos = dueNanos;
            this.task = task;
        }

        @Override
        public Boolean get() {
            loop.process.await(this);
            return join();
        }
    }

    long now() {
        return nowNanos;
    }

    boolean isIn(SimLoop loop) {
        return loop.equals(current);
    }

    Event schedule(SimLoop loop, long delayNanos, Runnable task) {
        Event event = new Event(loop, nowNanos + Math.max(0, delayNanos), task);
        events.add(event);
        return event;
    }

    /** Runs the tasks until {@code done} holds or the time is over. A task may call this. */
    void runUntil(BooleanSupplier done, long timeoutNanos) {
        long endNanos = nowNanos + timeoutNanos;
        while (!done.getAsBoolean()) {
            if (events.isEmpty() || events.element().dueNanos > endNanos) {
                nowNanos = Math.max(nowNanos, endNanos);
                return;
            }
            run(events.remove());
        }
    }

    private void run(Event event) {
        SimProcess process = event.loop.process;
        if (event.isDone() || !process.isAlive()) {
            return;
        }
        nowNanos = Math.max(nowNanos, event.dueNanos);
        if (process.holdIfPaused(event)) {
            return;
        }
        SimLoop outer = current;
        current = event.loop;
        try {
            if (event.complete(true)) {
                event.task.run();
            }
        } catch (RuntimeException thrown) {
            process.onUncaught(thrown);
        } finally {
            current = outer;
        }
    }

    /** Takes back a task that a pause has held. */
    void resume(Event event) {
        events.add(event);
    }
}
