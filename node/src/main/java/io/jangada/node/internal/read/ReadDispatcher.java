package io.jangada.node.internal.read;

import io.jangada.node.Config;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.queue.PendingReads;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Obtains read indexes from the Raft core for this member's linearizable reads (Raft thesis §6.4).
 * All reads of a batch share one ticket. A batch that the core rejects is retried when the leader
 * changes, which is safe because reads are idempotent, and fails at its deadline. The core itself
 * retransmits lost requests. Owned by the driver.
 */
public final class ReadDispatcher {
    private final PendingReads reads;
    private final BiConsumer<Long, PendingReads.ReadBatch> onReadIndex;
    private final Config config;
    private final LinkedHashMap<Long, PendingReads.ReadBatch> inFlight = new LinkedHashMap<>();
    private List<PendingReads.ReadBatch> rejected = new ArrayList<>();
    private long lastTicket;
    private boolean retryNow;

    /** Submits a read request to the Raft core. */
    public interface ReadIndexRequester {
        void request(long ticket, ReadMode mode);
    }

    /**
     * The callback receives a read index and the reads that may be served once that index is
     * applied.
     */
    public ReadDispatcher(
            PendingReads reads,
            BiConsumer<Long, PendingReads.ReadBatch> onReadIndex,
            Config config) {
        this.reads = reads;
        this.onReadIndex = onReadIndex;
        this.config = config;
    }

    /** Submits new reads. At a tick or after a leader change it also resubmits rejected ones. */
    public boolean dispatch(long now, boolean ticked, ReadIndexRequester requester) {
        boolean worked = false;
        if (ticked) {
            expire(now);
        }
        if (retryNow || ticked) {
            retryNow = false;
            List<PendingReads.ReadBatch> batches = rejected;
            rejected = new ArrayList<>();
            worked = !batches.isEmpty();
            submit(batches, requester);
        }
        if (!reads.isEmpty()) {
            submit(reads.take(now + config.requestTimeout()), requester);
            worked = true;
        }
        return worked;
    }

    /**
     * Registers all batches before it submits the first, so that none is lost if the core throws.
     */
    private void submit(List<PendingReads.ReadBatch> batches, ReadIndexRequester requester) {
        long ticket = lastTicket;
        for (PendingReads.ReadBatch batch : batches) {
            inFlight.put(++lastTicket, batch);
        }
        for (PendingReads.ReadBatch batch : batches) {
            requester.request(++ticket, batch.mode);
        }
    }

    private void expire(long now) {
        for (Collection<PendingReads.ReadBatch> pending : List.of(inFlight.values(), rejected)) {
            pending.removeIf(batch -> {
                boolean expired = batch.deadline <= now;
                if (expired) {
                    reads.complete(batch, new ReadOutcome.Refused(Reason.TIMED_OUT));
                }
                return expired;
            });
        }
    }

    public void onReadReady(long ticket, long readIndex) {
        PendingReads.ReadBatch batch = inFlight.remove(ticket);
        if (batch == null) {
            return;
        }
        if (batch.awaitsApply) {
            onReadIndex.accept(readIndex, batch);
        } else {
            reads.complete(batch, new ReadOutcome.Ready(readIndex));
        }
    }

    public void onRejected(long ticket) {
        PendingReads.ReadBatch batch = inFlight.remove(ticket);
        if (batch != null) {
            rejected.add(batch);
        }
    }

    /** Called when the leader changes, because rejected reads may now succeed. */
    public void retryRejected() {
        retryNow = true;
    }

    public List<PendingReads.ReadBatch> removeAll() {
        List<PendingReads.ReadBatch> rest = new ArrayList<>(inFlight.values());
        rest.addAll(rejected);
        inFlight.clear();
        rejected.clear();
        return rest;
    }
}
