package io.jangada.sim.internal.cluster;

import java.util.PriorityQueue;

/**
 * The virtual clock and its queue of scheduled events. Events with the same time run in the order
 * in which they were scheduled.
 */
final class EventScheduler {
    private record Event(long time, long sequence, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time != other.time
                    ? Long.compare(time, other.time)
                    : Long.compare(sequence, other.sequence);
        }
    }

    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private long nextSequence;
    private long now;
    private long events;

    /** Returns the virtual time, in nanoseconds since the start of the run. */
    long now() {
        return now;
    }

    /** Returns how many events have run. */
    long events() {
        return events;
    }

    void at(long time, Runnable action) {
        queue.add(new Event(Math.max(now, time), nextSequence++, action));
    }

    /**
     * Runs the next event if it is due by {@code end}. Otherwise advances the time to {@code end}
     * and returns false.
     */
    boolean step(long end) {
        if (queue.isEmpty() || queue.element().time > end) {
            now = Math.max(now, end);
            return false;
        }
        Event next = queue.remove();
        now = next.time;
        events++;
        next.action.run();
        return true;
    }
}
