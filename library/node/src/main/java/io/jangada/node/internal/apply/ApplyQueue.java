package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.wire.Payloads;
import io.jangada.node.storage.Payload;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongUnaryOperator;

/** The work that the driver has queued for the apply thread, which takes it in order. */
final class ApplyQueue {
    /** An item of the work queue. Items are processed in order. */
    sealed interface Work {}

    record Rebase(Checkpointer checkpointer, Position position) implements Work {}

    /** {@code bytesBefore} is the value of {@link #queuedBytes} when it was queued. */
    record Restore(SnapshotChunkQueue chunks, long bytesBefore) implements Work {}

    /** {@code terms} gives the term at an index. */
    record EntryBatch(long first, List<Payload> payloads, LongUnaryOperator terms) implements Work {
        /** Copies the terms out of the log, which only the driver may read. */
        static EntryBatch copyingTerms(
                long first, List<Payload> payloads, LongUnaryOperator termAt) {
            long firstTerm = termAt.applyAsLong(first);
            if (firstTerm == termAt.applyAsLong(first + payloads.size() - 1)) {
                return new EntryBatch(first, payloads, _ -> firstTerm); // Terms never decrease.
            }
            long[] terms = new long[payloads.size()];
            Arrays.setAll(terms, offset -> termAt.applyAsLong(first + offset));
            return new EntryBatch(first, payloads, index -> terms[(int) (index - first)]);
        }
    }

    /** Guarded by this. */
    private final List<Work> incoming = new ArrayList<>();

    /** Owned by the apply thread. */
    private final ArrayDeque<Work> admitted = new ArrayDeque<>();

    /** The payload bytes ever queued. Owned by the driver. */
    private long queuedBytes;

    /** Those of them that were reported as done. Owned by the apply thread. */
    private long reportedBytes;

    // The driver calls the following methods.

    void addEntries(EntryBatch batch) {
        queuedBytes += Payloads.totalBytes(batch.payloads());
        add(batch);
    }

    void addRestore(SnapshotChunkQueue chunks) {
        add(new Restore(chunks, queuedBytes));
    }

    synchronized void add(Work work) {
        incoming.add(work);
    }

    // The apply thread calls the following methods.

    /** Makes the work that was added so far visible to the methods below. */
    synchronized void admit() {
        if (!incoming.isEmpty()) {
            admitted.addAll(incoming);
            incoming.clear();
        }
    }

    boolean isEmpty() {
        return admitted.isEmpty();
    }

    @Nullable Work peek() {
        return admitted.peek();
    }

    void remove() {
        admitted.remove();
    }

    /** Puts the rest of a batch back. */
    void addFirst(EntryBatch rest) {
        admitted.addFirst(rest);
    }

    /** An entry that cannot be applied is passed only by a snapshot that contains it. */
    boolean discardIfSuperseded() {
        if (admitted.stream().noneMatch(Restore.class::isInstance)) {
            return false;
        }
        while (admitted.peek() instanceof EntryBatch) {
            admitted.remove();
        }
        return true;
    }

    void onApplied(long bytes) {
        reportedBytes += bytes;
    }

    /** Returns the bytes of the entries before {@code restore} that were not yet reported. */
    long onRestored(Restore restore) {
        long skipped = restore.bytesBefore() - reportedBytes;
        reportedBytes = restore.bytesBefore();
        return skipped;
    }
}
