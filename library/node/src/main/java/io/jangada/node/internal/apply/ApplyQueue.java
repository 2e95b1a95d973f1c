package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.storage.Payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** The work that the driver has queued for the apply thread, which takes it in order. */
final class ApplyQueue {
    /** An item of the work queue. Items are processed in order. */
    sealed interface Work {}

    record Rebase(Position position) implements Work {}

    record Restore(SnapshotChunkQueue chunks) implements Work {}

    /** Consecutive entries of one term. */
    record EntryBatch(long first, long term, List<Payload> payloads) implements Work {}

    /** Guarded by this. */
    private final ArrayDeque<Work> incoming = new ArrayDeque<>();

    /** Owned by the apply thread. */
    private final ArrayDeque<Work> admitted = new ArrayDeque<>();

    /** The payload bytes that have left the queue since {@link #takeRemovedBytes}. Apply thread. */
    private long removedBytes;

    // The driver calls the following methods.

    /** Copies the terms out of the log, which only the driver may read. */
    void addEntries(long first, List<Payload> payloads, LongUnaryOperator termAt) {
        long lastTerm = termAt.applyAsLong(first + payloads.size() - 1);
        int start = 0;
        for (long term; (term = termAt.applyAsLong(first + start)) != lastTerm; ) {
            int end = start + 1;
            while (termAt.applyAsLong(first + end) == term) {
                end++;
            }
            add(new EntryBatch(first + start, term, payloads.subList(start, end)));
            start = end;
        }
        List<Payload> rest = start == 0 ? payloads : payloads.subList(start, payloads.size());
        add(new EntryBatch(first + start, lastTerm, rest));
    }

    synchronized void add(Work work) {
        incoming.add(work);
    }

    // The apply thread calls the following methods.

    /** Makes the work that was added so far visible to the methods below. */
    synchronized void admit() {
        while (!incoming.isEmpty()) {
            admitted.add(incoming.remove());
        }
    }

    @Nullable Work peek() {
        return admitted.peek();
    }

    void remove() {
        admitted.remove();
    }

    /** Removes the first {@code count} entries, of the first item. */
    void remove(EntryBatch batch, int count) {
        admitted.remove();
        for (int i = 0; i < count; i++) {
            removedBytes += batch.payloads.get(i).size();
        }
        int size = batch.payloads.size();
        if (count < size) {
            List<Payload> rest = batch.payloads.subList(count, size);
            admitted.addFirst(new EntryBatch(batch.first + count, batch.term, rest));
        }
    }

    /** An entry that cannot be applied is passed only by a snapshot that contains it. */
    boolean discardIfSuperseded() {
        if (admitted.stream().noneMatch(Restore.class::isInstance)) {
            return false;
        }
        while (admitted.peek() instanceof EntryBatch batch) {
            remove(batch, batch.payloads.size());
        }
        return true;
    }

    /** Returns the bytes of the entries that were applied or discarded since the last call. */
    long takeRemovedBytes() {
        long bytes = removedBytes;
        removedBytes = 0;
        return bytes;
    }
}
