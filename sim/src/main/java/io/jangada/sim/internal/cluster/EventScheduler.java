package io.jangada.sim.internal.cluster;

import java.util.Arrays;

/**
 * The virtual clock and its queue of scheduled events, as a binary heap. Events with the same time
 * run in the order in which they were scheduled.
 */
public final class EventScheduler {
    private long[] times = new long[1024];
    private long[] sequences = new long[1024];
    private Runnable[] actions = new Runnable[1024];
    private int size;
    private long nextSequence;
    private long now;
    private long events;

    /** Returns the virtual time, in nanoseconds since the start of the run. */
    public long now() {
        return now;
    }

    /** Returns how many events have run. */
    long events() {
        return events;
    }

    int size() {
        return size;
    }

    public void after(long nanos, Runnable action) {
        at(now + Math.max(0, nanos), action);
    }

    public void at(long time, Runnable action) {
        if (size == times.length) {
            times = Arrays.copyOf(times, 2 * size);
            sequences = Arrays.copyOf(sequences, 2 * size);
            actions = Arrays.copyOf(actions, 2 * size);
        }
        int slot = size++;
        long due = Math.max(now, time);
        long sequence = nextSequence++;
        while (slot > 0) {
            int parent = (slot - 1) / 2;
            if (!isBefore(due, sequence, parent)) {
                break;
            }
            move(parent, slot);
            slot = parent;
        }
        put(slot, due, sequence, action);
    }

    /**
     * Runs the next event if it is due by {@code end}. Otherwise advances the time to {@code end}
     * and returns false.
     */
    boolean step(long end) {
        if (size == 0 || times[0] > end) {
            now = Math.max(now, end);
            return false;
        }
        now = times[0];
        Runnable action = actions[0];
        removeFirst();
        events++;
        action.run();
        return true;
    }

    private void removeFirst() {
        size--;
        long time = times[size];
        long sequence = sequences[size];
        Runnable action = actions[size];
        int slot = 0;
        while (2 * slot + 1 < size) {
            int child = 2 * slot + 1;
            if (child + 1 < size && isBefore(times[child + 1], sequences[child + 1], child)) {
                child++;
            }
            if (isBefore(time, sequence, child)) {
                break;
            }
            move(child, slot);
            slot = child;
        }
        put(slot, time, sequence, action);
    }

    private boolean isBefore(long time, long sequence, int other) {
        return time != times[other] ? time < times[other] : sequence < sequences[other];
    }

    private void move(int from, int to) {
        put(to, times[from], sequences[from], actions[from]);
    }

    private void put(int slot, long time, long sequence, Runnable action) {
        times[slot] = time;
        sequences[slot] = sequence;
        actions[slot] = action;
    }
}
