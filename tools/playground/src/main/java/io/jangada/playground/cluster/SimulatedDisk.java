package io.jangada.playground.cluster;

import io.jangada.raft.internal.Input;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/** A disk behind a page cache. Writes become durable in order, each after a visible delay. */
final class SimulatedDisk {
    private static final int SLOW_FACTOR = 10;

    private record PendingWrite(long doneAt, StoredState result, Input completion) {}

    private final long writeMicros;
    private final ArrayDeque<PendingWrite> pending = new ArrayDeque<>();
    private StoredState written;
    private StoredState durable;
    private boolean slow;

    SimulatedDisk(StoredState initial, long writeMicros) {
        this.written = initial;
        this.durable = initial;
        this.writeMicros = writeMicros;
    }

    /** Returns the files as the process sees them, with the writes that are not synced yet. */
    StoredState written() {
        return written;
    }

    boolean isSlow() {
        return slow;
    }

    void toggleSlow() {
        slow = !slow;
    }

    boolean isSyncing() {
        return !pending.isEmpty();
    }

    /** Starts a write. {@code completion} tells the core once it is durable. */
    void write(long now, StoredState result, Input completion) {
        long doneAt = now + writeMicros * (slow ? SLOW_FACTOR : 1);
        if (!pending.isEmpty()) {
            doneAt = Math.max(doneAt, pending.getLast().doneAt);
        }
        written = result;
        pending.add(new PendingWrite(doneAt, result, completion));
    }

    long nextCompletionAt() {
        return pending.isEmpty() ? Long.MAX_VALUE : pending.getFirst().doneAt;
    }

    /** Completes the oldest write if it is due, and returns the input that reports it. */
    @Nullable Input pollCompletion(long now) {
        if (pending.isEmpty() || nextCompletionAt() > now) {
            return null;
        }
        PendingWrite done = pending.remove();
        durable = done.result;
        return done.completion;
    }

    /** Syncs everything that the page cache holds, as recovery does. */
    void syncAll() {
        pending.clear();
        durable = written;
    }

    void losePower() {
        pending.clear();
        written = durable;
    }

    /** Returns the last index up to which the written log is durable. */
    long syncedIndex() {
        int index = 0;
        int both = Math.min(written.log().size(), durable.log().size());
        while (index < both && written.log().get(index).equals(durable.log().get(index))) {
            index++;
        }
        return index;
    }
}
