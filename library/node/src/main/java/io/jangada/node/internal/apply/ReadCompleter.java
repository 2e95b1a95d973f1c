package io.jangada.node.internal.apply;

import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.internal.apply.ApplyStatus.Activity;
import io.jangada.node.internal.queue.PendingReads;

import java.util.List;

/** Completes each read once the state machine has published its read index. */
final class ReadCompleter {
    private final PendingReads reads;
    private final MachineAdapter<?> adapter;
    private final ApplyStatus status;
    private final StateRestorer restores;
    private final MachineDamage damage;
    private final Runnable wake;
    private final WaitingReads waitingReads = new WaitingReads();

    ReadCompleter(
            PendingReads reads,
            MachineAdapter<?> adapter,
            ApplyStatus status,
            StateRestorer restores,
            MachineDamage damage,
            Runnable wake) {
        this.reads = reads;
        this.adapter = adapter;
        this.status = status;
        this.restores = restores;
        this.damage = damage;
        this.wake = wake;
    }

    /** Completes {@code batch} as soon as {@code readIndex} is applied. Driver thread. */
    void read(long readIndex, PendingReads.ReadBatch batch) {
        boolean direct =
                batch.kind == PendingReads.Kind.DIRECT
                        && !restores.isPending()
                        && !damage.isHalted();
        long published = status.lastApplied();
        if (direct
                && readIndex <= published
                && !status.hasFailed()
                && coversStoredState(published)) {
            reads.complete(batch, new ReadOutcome.Ready(published));
            return;
        }
        waitingReads.add(readIndex, batch);
        wake.run();
    }

    /** A read before the end of the replay reveals a mismatch, which the apply thread reports. */
    private boolean coversStoredState(long index) {
        return index >= adapter.stored().index();
    }

    /** Lets {@link #completeReads} see the reads so far. Apply thread. */
    void admit() {
        waitingReads.admit();
    }

    /** Apply thread. */
    void completeReads() {
        while (true) {
            WaitingReads.Read next = waitingReads.pollReadable(status.lastApplied());
            if (next == null) {
                return;
            }
            if (adapter.isReplaying()) {
                reads.complete(next.batch(), new ReadOutcome.Refused(Reason.STOPPED));
                status.setActivity(Activity.PUBLISHING, status.lastApplied());
                adapter.requireCoversStored(next.readIndex());
            }
            reads.complete(next.batch(), new ReadOutcome.Ready(status.lastApplied()));
        }
    }

    List<PendingReads.ReadBatch> removeExpired(long now) {
        return waitingReads.removeExpired(now);
    }
}
