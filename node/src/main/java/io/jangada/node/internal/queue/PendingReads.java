package io.jangada.node.internal.queue;

import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This member's pending reads, bounded by count. Callers add reads, and the driver takes them in
 * batches so that one heartbeat round confirms many. The lock is held briefly, and futures are
 * completed outside it.
 */
public final class PendingReads {
    /** Reads that share one ticket. Owned by the driver, then by the applier. */
    public static final class ReadBatch {
        public final ReadMode mode;
        final List<CompletableFuture<ReadOutcome>> reads;
        public final long deadline;

        /** False if the batch is complete as soon as its read index is known. */
        public final boolean awaitsApply;

        /** True if the driver may complete the batch when its read index is already applied. */
        public final boolean direct;

        private ReadBatch(
                ReadMode mode,
                List<CompletableFuture<ReadOutcome>> reads,
                long deadline,
                boolean awaitsApply,
                boolean direct) {
            this.direct = direct;
            this.awaitsApply = awaitsApply;
            this.mode = mode;
            this.reads = reads;
            this.deadline = deadline;
        }
    }

    /** Room beyond the limit, which reads that wait for a slow state machine cannot use up. */
    private static final int WITHOUT_APPLY_RESERVE = 256;

    private final int countMax;
    private List<CompletableFuture<ReadOutcome>> newWithoutApply = new ArrayList<>();
    private final EnumMap<ReadMode, List<CompletableFuture<ReadOutcome>>> newReads =
            new EnumMap<>(ReadMode.class);
    private final EnumMap<ReadMode, List<CompletableFuture<ReadOutcome>>> newDirectReads =
            new EnumMap<>(ReadMode.class);

    /** The batches that were taken and are not complete yet. */
    private final Set<ReadBatch> taken = new LinkedHashSet<>();

    private int count;
    private boolean stopped;

    public PendingReads(int countMax) {
        this.countMax = countMax;
    }

    /** Adds a read and returns its future, which is already complete if the read is rejected. */
    public CompletableFuture<ReadOutcome> offer(ReadMode mode) {
        return offer(mode, true, false);
    }

    /** Like {@link #offer}, for a read whose callbacks may run on the Raft thread. */
    public CompletableFuture<ReadOutcome> offerDirect(ReadMode mode) {
        return offer(mode, true, true);
    }

    /**
     * Adds a request for a heartbeat round alone. Its completion does not permit a read of the
     * state machine.
     */
    public CompletableFuture<ReadOutcome> offerWithoutApply() {
        return offer(ReadMode.READ_INDEX, false, false);
    }

    private CompletableFuture<ReadOutcome> offer(
            ReadMode mode, boolean awaitsApply, boolean direct) {
        CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
        Reason refused;
        synchronized (this) {
            if (!stopped && count - (awaitsApply ? 0 : WITHOUT_APPLY_RESERVE) < countMax) {
                count++;
                if (awaitsApply) {
                    (direct ? newDirectReads : newReads)
                            .computeIfAbsent(mode, ignored -> new ArrayList<>())
                            .add(read);
                } else {
                    newWithoutApply.add(read);
                }
                return read;
            }
            refused = stopped ? Reason.STOPPED : Reason.BUSY;
        }
        read.complete(new ReadOutcome.Refused(refused));
        return read;
    }

    public synchronized boolean isEmpty() {
        return newReads.isEmpty() && newDirectReads.isEmpty() && newWithoutApply.isEmpty();
    }

    /** The number of reads that have not completed. */
    public synchronized int pending() {
        return count;
    }

    /** Returns the reads added since the last call, as one batch for each mode and kind. */
    public synchronized List<ReadBatch> take(long deadline) {
        List<ReadBatch> batches = new ArrayList<>();
        newReads.forEach(
                (mode, reads) -> batches.add(new ReadBatch(mode, reads, deadline, true, false)));
        newReads.clear();
        newDirectReads.forEach(
                (mode, reads) -> batches.add(new ReadBatch(mode, reads, deadline, true, true)));
        newDirectReads.clear();
        if (!newWithoutApply.isEmpty()) {
            batches.add(
                    new ReadBatch(ReadMode.READ_INDEX, newWithoutApply, deadline, false, false));
            newWithoutApply = new ArrayList<>();
        }
        taken.addAll(batches);
        return batches;
    }

    /** Completes every read of {@code batch}. */
    public void complete(ReadBatch batch, ReadOutcome outcome) {
        synchronized (this) {
            count -= batch.reads.size();
        }
        batch.reads.forEach(read -> read.complete(outcome));
        synchronized (this) {
            taken.remove(batch);
        }
    }

    /** Fails the reads that the driver has not taken yet. */
    void failNew(Reason why) {
        take(Long.MAX_VALUE).forEach(batch -> complete(batch, new ReadOutcome.Refused(why)));
    }

    /** Answers the callers whose deadline has passed. The owner of a batch still completes it. */
    void abandon(long now, Reason why) {
        List<ReadBatch> late;
        synchronized (this) {
            late = taken.stream().filter(batch -> batch.deadline <= now).toList();
        }
        late.stream()
                .flatMap(batch -> batch.reads.stream())
                .filter(read -> !read.isDone())
                .forEach(read -> read.complete(new ReadOutcome.Refused(why)));
    }

    /**
     * Rejects new reads from now on. The caller must complete those that {@link #take} still
     * returns.
     */
    public synchronized void stop() {
        stopped = true;
    }
}
