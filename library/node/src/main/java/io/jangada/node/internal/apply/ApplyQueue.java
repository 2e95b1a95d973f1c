package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.storage.Payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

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

    /** Driver thread. */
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

    /** Removes the first {@code count} entries, of the first item, which have {@code bytes}. */
    void remove(EntryBatch batch, int count, long bytes) {
        admitted.remove();
        removedBytes += bytes;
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
            admitted.remove();
            removedBytes += batch.payloads.stream().mapToLong(Payload::size).sum();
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
