package io.jangada.node.internal.apply;

import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.apply.ApplyStatus.Activity;
import io.jangada.node.internal.queue.PendingReads;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Completes each read once the state machine has published its read index. */
final class ReadCompleter {
    private record Read(long readIndex, PendingReads.ReadBatch batch) {}

    private final PendingReads reads;
    private final MachineAdapter<?> adapter;
    private final ApplyStatus status;
    private final StateRestorer restores;
    private final Runnable wake;

    // The reads whose index is not applied yet, guarded by this. The driver adds and expires them.
    private final List<Read> incoming = new ArrayList<>();
    private final PriorityQueue<Read> admitted =
            new PriorityQueue<>(Comparator.comparingLong(Read::readIndex));

    private volatile boolean anyWaiting;

    ReadCompleter(
            PendingReads reads,
            MachineAdapter<?> adapter,
            ApplyStatus status,
            StateRestorer restores,
            Runnable wake) {
        this.reads = reads;
        this.adapter = adapter;
        this.status = status;
        this.restores = restores;
        this.wake = wake;
    }

    /** Completes {@code batch} as soon as {@code readIndex} is applied. Driver thread. */
    void read(long readIndex, PendingReads.ReadBatch batch) {
        boolean direct =
                batch.kind == PendingReads.Kind.DIRECT
                        && !restores.isPending()
                        && !status.isHalted();
        long published = status.lastApplied();
        if (direct
                && readIndex <= published
                && !status.hasFailed()
                && coversStoredState(published)) {
            reads.complete(batch, new ReadOutcome.Ready(published));
            return;
        }
        synchronized (this) {
            incoming.add(new Read(readIndex, batch));
            anyWaiting = true;
        }
        wake.run();
    }

    /** A read before the end of the replay reveals a mismatch, which the apply thread reports. */
    private boolean coversStoredState(long index) {
        return index >= adapter.stored().index();
    }

    /** False if the apply thread's methods would find nothing. */
    boolean isAnyWaiting() {
        return anyWaiting;
    }

    /** Starts a turn of the apply thread. Later reads wait for the next, so each turn ends. */
    synchronized void admit() {
        admitted.addAll(incoming);
        incoming.clear();
    }

    /** Apply thread. */
    void completeReads() {
        for (Read next = pollReadable(); next != null; next = pollReadable()) {
            if (adapter.isReplaying()) {
                reads.complete(next.batch(), new ReadOutcome.Refused(Reason.STOPPED));
                status.setActivity(Activity.PUBLISHING, status.lastApplied());
                adapter.requireCoversStored(next.readIndex());
            }
            reads.complete(next.batch(), new ReadOutcome.Ready(status.lastApplied()));
        }
    }

    private synchronized @Nullable Read pollReadable() {
        Read next = admitted.peek();
        anyWaiting = next != null || !incoming.isEmpty();
        return next == null || next.readIndex() > status.lastApplied() ? null : admitted.remove();
    }

    synchronized List<PendingReads.ReadBatch> removeExpired(long now) {
        List<PendingReads.ReadBatch> late = new ArrayList<>();
        for (Collection<Read> waiting : List.of(incoming, admitted)) {
            waiting.removeIf(read -> read.batch().deadline <= now && late.add(read.batch()));
        }
        return late;
    }
}
