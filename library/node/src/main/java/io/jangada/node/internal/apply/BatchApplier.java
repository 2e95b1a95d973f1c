package io.jangada.node.internal.apply;

import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.apply.ApplyQueue.EntryBatch;
import io.jangada.node.internal.apply.ApplyStatus.Activity;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.internal.check.Check;

import java.util.List;
import java.util.function.BooleanSupplier;

/** Applies and publishes one batch of entries. Owned by the apply thread. */
final class BatchApplier<R> {
    private final MachineAdapter<R> adapter;
    private final NodeState own;
    private final EntryApplier<R> entries;
    private final PendingProposals<R> proposals;
    private final ApplyQueue queue;
    private final ApplyStatus status;
    private final MachineDamage damage;
    private final CaptureScheduler captures;
    private final StateDigests digests;
    private final DriverInbox inbox;
    private final BooleanSupplier isTurnOver;
    private final StateMachine<R> machine;

    // Any thread may read these.
    private volatile long lingerNanos;
    private volatile long snapshotBytes;

    BatchApplier(
            MachineAdapter<R> adapter,
            NodeState own,
            EntryApplier<R> entries,
            PendingProposals<R> proposals,
            ApplyQueue queue,
            ApplyStatus status,
            MachineDamage damage,
            CaptureScheduler captures,
            StateDigests digests,
            DriverInbox inbox,
            BooleanSupplier isTurnOver) {
        this.adapter = adapter;
        this.own = own;
        this.entries = entries;
        this.proposals = proposals;
        this.queue = queue;
        this.status = status;
        this.damage = damage;
        this.captures = captures;
        this.digests = digests;
        this.inbox = inbox;
        this.isTurnOver = isTurnOver;
        this.machine = adapter.target();
    }

    /**
     * Applies the queued entries up to the next snapshot point or restore, or until the turn is
     * over, then completes their proposals.
     */
    void applyBatch() {
        Reason failure = Reason.STOPPED;
        try {
            if (applyAndPublish()) {
                failure = null;
            }
        } catch (RuntimeException thrown) {
            if (!damage.tryHalt(thrown)) {
                throw thrown;
            }
            failure = Reason.TIMED_OUT; // The member goes on, and the outcome is unknown here.
        } finally {
            entries.completeProposals(failure);
        }
    }

    /** Returns false if the member stopped meanwhile; the results must then not be delivered. */
    private boolean applyAndPublish() {
        long index = status.lastApplied();
        long bytes = 0;
        boolean snapshotDue = false;
        boolean full = false;
        boolean concernsDriver = false;
        Bytes marker = null;
        while (!snapshotDue && !full && queue.peek() instanceof EntryBatch batch) {
            status.setActivity(Activity.APPLYING, batch.first());
            Check.that(
                    batch.first() == index + 1,
                    "entries reached the applier out of order or twice");
            int done = 0;
            while (!snapshotDue && !full && done < batch.payloads().size()) {
                Payload payload = batch.payloads().get(done++);
                status.setActivity(Activity.APPLYING, ++index);
                bytes += payload.size();
                EntryContent content = EntryCodec.decode(payload);
                concernsDriver |= !(content instanceof EntryContent.Proposed);
                entries.apply(index, content);
                long term = batch.terms().applyAsLong(index);
                own.onEntryApplied(index, term, payload);
                adapter.onEntryApplied(index, term);
                marker = digests.expectedMarker(content);
                full = marker != null || adapter.isBatchFull();
                full |= isTurnOver.getAsBoolean();
                snapshotDue = own.trigger.recordEntry(payload.size(), machine);
            }
            queue.remove();
            if (done < batch.payloads().size()) {
                List<Payload> rest = batch.payloads().subList(done, batch.payloads().size());
                queue.addFirst(new EntryBatch(index + 1, rest, batch.terms()));
            }
        }
        if (status.isStopped()) {
            return false;
        }
        status.setActivity(Activity.PUBLISHING, index);
        adapter.publish(index);
        lingerNanos = adapter.calls().call("linger", machine::linger);
        snapshotBytes =
                adapter.calls().call("snapshotBytes", machine::snapshotBytes)
                        + own.sessions().snapshotBytes()
                        + own.timers().snapshotBytes();
        status.publish(index);
        entries.onPublished();
        queue.onApplied(bytes);
        DriverInbox.EntriesApplied applied = new DriverInbox.EntriesApplied(index, bytes);
        if (concernsDriver || proposals.isAnyOvertaken()) {
            inbox.report(applied);
        } else {
            inbox.reportRoutine(applied);
        }
        if (marker != null) {
            status.setActivity(Activity.SNAPSHOTTING, index);
            digests.capture(marker, index);
        }
        captures.onBatchPublished(snapshotDue);
        return true;
    }

    long lingerNanos() {
        return lingerNanos;
    }

    long snapshotBytes() {
        return snapshotBytes;
    }
}
