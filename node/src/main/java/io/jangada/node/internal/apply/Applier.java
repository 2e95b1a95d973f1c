package io.jangada.node.internal.apply;

import io.jangada.node.Clock;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.node.Part;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.PendingReads;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.queue.SnapshotImport;
import io.jangada.node.internal.session.MissingCodecException;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Check;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Applies committed entries to the state machine, in order and exactly once, on the apply thread.
 * It completes this member's proposals (matched by proposal id) and reads (matched by read index),
 * always after the state machine has published the batch that they belong to. Between two batches
 * it takes snapshots, and it restores a snapshot when one replaces log entries.
 *
 * <p>This class decides when these happen. {@link EntryApplier} knows what an entry does. The
 * constructor chooses a {@link MachineAdapter} and a {@link SnapshotCapture} for the kind of state
 * machine.
 *
 * <p>The driver fills the work queue and bounds its size in bytes. A turn, and with it a batch,
 * ends at a time limit, so that a backlog does not hold back the results of entries that are
 * applied.
 */
public final class Applier<R> implements Part {
    /** {@link StateMachine#maintain} is promised two calls a second. */
    static final long POLL_NANOS = 500_000_000L;

    /** An item of the work queue. Items are processed in order. */
    private sealed interface Work {}

    /** {@code terms} gives the term at an index, but only for a durable state machine. */
    private record EntryBatch(long first, List<Payload> payloads, LongUnaryOperator terms)
            implements Work {}

    private record Rebase(Checkpointer checkpointer, Position position) implements Work {}

    /** {@code bytesBefore} is the value of {@link #queuedBytes} when it was queued. */
    private record Restore(SnapshotChunkQueue chunks, long bytesBefore) implements Work {}

    /** What the apply thread is doing, for the message when the state machine throws. */
    private enum Activity {
        APPLYING("applying index"),
        PUBLISHING("publishing the entries up to index"),
        LOADING("loading the snapshot at index"),
        SNAPSHOTTING("taking a snapshot at index"),
        MAINTAINING("background work after index");

        private final String text;

        Activity(String text) {
            this.text = text;
        }
    }

    private final StateMachine<R> machine;
    private final MachineAdapter<R> adapter;
    private final SnapshotCapture capture;
    private final NodeState own;
    private final EntryApplier<R> entries;
    private final PendingProposals<R> proposals;
    private final PendingReads reads;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final Clock clock;
    private final long turnNanosMax;
    private final WaitingReads waitingReads = new WaitingReads();
    private final List<Work> incomingWork = new ArrayList<>();
    private final ArrayDeque<Work> queue = new ArrayDeque<>();

    /** The restorer of the snapshot that is being restored, or null. */
    private @Nullable Loader restorer;

    /** Null unless an import is possible or in progress. */
    private @Nullable ImportLoader importLoader;

    /** The index of the snapshot that the state machine has imported, or 0. */
    private long importedIndex;

    /**
     * The restores that are queued or running. The driver counts them up, so none can start while
     * it completes a direct read.
     */
    private final AtomicInteger pendingRestores = new AtomicInteger();

    /** Set by the driver, cleared by the apply thread. */
    private volatile boolean snapshotRequested;

    /** Set by the driver while it retries a failed snapshot at its own pace. */
    private volatile boolean snapshotPointsSuspended;

    private final SnapshotGuard snapshotGuard;
    private final BackupRequests backups;
    private volatile long lastApplied;
    private volatile long lingerNanos;
    private volatile long snapshotBytes;
    private volatile boolean stopped;

    /** The last turn left nothing that waits for time to pass. */
    private volatile boolean asleep;

    /** True once the state machine has thrown. The driver is notified and stops the member. */
    private volatile boolean failed;

    private volatile @Nullable Throwable applyFailure;
    private volatile long failedIndex;
    private Activity activity = Activity.APPLYING;
    private long activityIndex;
    private long turnStartNanos;

    /**
     * The last turn ran out of time. Its work is finished before the state machine's maintenance,
     * which would slow it down, and before new work, which would starve the maintenance.
     */
    private boolean cutShort;

    private final MachineDamage damage;
    private final PatchMailbox patches;

    /** The payload bytes ever queued, which the driver owns, and those reported as done. */
    private long queuedBytes;

    private long reportedBytes;

    public Applier(
            StateMachine<R> machine,
            PendingProposals<R> proposals,
            PendingReads reads,
            ServerId self,
            long boot,
            DriverInbox inbox,
            SnapshotGuard snapshotGuard,
            NodeState state,
            Clock clock,
            long turnNanosMax,
            Runnable wake) {
        this.machine = machine;
        this.own = state;
        if (machine instanceof DurableMachineAdapter<R> durable) {
            this.adapter = durable;
            this.capture = new Checkpointer(durable, snapshotGuard, inbox, wake, own);
        } else {
            this.adapter = new MachineAdapter.InMemory<>(machine);
            this.capture = new FullSnapshotCapture(machine, own, snapshotGuard, inbox);
        }
        this.entries =
                new EntryApplier<>(adapter, own, proposals, self, boot, this::requestSnapshot);
        this.damage = new MachineDamage(adapter);
        this.patches = new PatchMailbox(adapter, inbox, wake);
        this.proposals = proposals;
        this.reads = reads;
        this.inbox = inbox;
        this.snapshotGuard = snapshotGuard;
        this.backups = new BackupRequests(machine, snapshotGuard, clock, wake);
        this.clock = clock;
        this.turnNanosMax = turnNanosMax;
        this.wake = wake;
    }

    /** Call this before the first turn, and only if {@code target} is empty. */
    public void allowImport(SnapshotImport shared, DurableStateMachine<R> target) {
        importLoader =
                new ImportLoader(
                        shared,
                        target,
                        own,
                        snapshot -> {
                            commitRestored(snapshot);
                            importedIndex = snapshot.lastIncludedIndex();
                        });
    }

    /** Queues committed payloads, the first of which has index {@code first}. Driver thread. */
    public void apply(long first, List<Payload> payloads, LongUnaryOperator termAt) {
        for (Payload payload : payloads) {
            queuedBytes += payload.size();
        }
        enqueue(new EntryBatch(first, payloads, adapter.copyTerms(first, payloads.size(), termAt)));
    }

    /** Queues the capture of a checkpoint that replaces a sole member's log. Driver thread. */
    public void rebase(Checkpointer checkpointer, Position position) {
        enqueue(new Rebase(checkpointer, position));
    }

    /** The position that the state machine had on disk at the start, if any. Any thread. */
    public Position stored() {
        return adapter.stored();
    }

    /** See {@link DurableStateMachine#isDiskFull}. Any thread. */
    public boolean isDiskFull() {
        return adapter.isDiskFull();
    }

    public SnapshotCapture capture() {
        return capture;
    }

    public EntryApplier<R> entries() {
        return entries;
    }

    /** Queues a restore from the snapshot that the given queue delivers. Driver thread. */
    public void restore(SnapshotChunkQueue chunks) {
        pendingRestores.incrementAndGet();
        enqueue(new Restore(chunks, queuedBytes));
    }

    /** Whether a restore is queued or running. Any thread. */
    public boolean hasPendingRestore() {
        return pendingRestores.get() > 0;
    }

    public MachineDamage damage() {
        return damage;
    }

    public PatchMailbox patches() {
        return patches;
    }

    public void wake() {
        wake.run();
    }

    private void enqueue(Work work) {
        synchronized (this) {
            incomingWork.add(work);
        }
        wake.run();
    }

    /**
     * Requests a snapshot of the whole replicated state, which is reported to the driver's inbox.
     * Driver thread.
     */
    public void requestSnapshot() {
        snapshotRequested = true;
        wake.run();
    }

    /** Sets whether to skip the snapshots that the {@link SnapshotTrigger} asks for. */
    public void suspendSnapshotPoints(boolean suspended) {
        snapshotPointsSuspended = suspended;
    }

    public BackupRequests backups() {
        return backups;
    }

    /** Completes {@code batch} as soon as {@code readIndex} is applied. Driver thread. */
    public void read(long readIndex, PendingReads.ReadBatch batch) {
        boolean direct =
                batch.kind == PendingReads.Kind.DIRECT
                        && pendingRestores.get() == 0
                        && !damage.isHalted();
        long published = lastApplied;
        if (direct && readIndex <= published && !failed && coversStoredState(published)) {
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

    public NodeState state() {
        return own;
    }

    public long lastApplied() {
        return lastApplied;
    }

    /**
     * Whether the state machine holds the published state of {@link #lastApplied}. Apply thread
     * only, between two turns.
     */
    boolean isStateReadable() {
        return isStateWhole() && !failed && !stopped && !adapter.isReplaying();
    }

    /** Whether the state is that between two batches. */
    private boolean isStateWhole() {
        return restorer == null && !damage.isHalted() && importedIndex <= lastApplied;
    }

    /**
     * Starts a flush of a durable machine after the last turn. Returns a test for its completion,
     * or null if there is nothing to flush or no room for it.
     */
    public @Nullable BooleanSupplier flushMachine() {
        return failed || !isStateWhole() ? null : adapter.flush(lastApplied);
    }

    @Override
    public long patience(long usualNanos) {
        boolean untimed = asleep && !adapter.needsMaintenance();
        return capture.patience(untimed ? usualNanos : Math.min(usualNanos, POLL_NANOS));
    }

    /** Wakes a sleeping apply thread if the state machine has found work meanwhile. Any thread. */
    public void wakeForMaintenance() {
        if (asleep && adapter.needsMaintenance()) {
            wake.run();
        }
    }

    /** The value of {@link StateMachine#linger} after the last batch. */
    public long lingerNanos() {
        return lingerNanos;
    }

    /** The value of {@link StateMachine#snapshotBytes} after the last batch, plus the sessions. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    @Override
    public boolean turn() {
        asleep = false;
        synchronized (this) {
            if (stopped || failed) {
                return false;
            }
            if (!cutShort) {
                queue.addAll(incomingWork);
                incomingWork.clear();
            }
            waitingReads.admit();
        }
        boolean worked = cutShort; // the incoming work needs another turn
        cutShort = false;
        turnStartNanos = clock.now();
        try {
            if (importLoader != null && importLoader.stage() != SnapshotImport.Stage.UNUSED) {
                backups.serve(lastApplied, true);
                return continueImport(importLoader) || worked;
            }
            while (!cutShort && step()) {
                worked = true;
                cutShort = isTurnOver() && !queue.isEmpty();
            }
            if (damage.isHalted()) {
                backups.serve(lastApplied, true);
                return (restorer == null && patches.respond()) || worked;
            }
            if (restorer == null) {
                takeRequestedSnapshots();
            }
            completeReads();
            if (restorer == null && !stopped && !cutShort) {
                setActivity(Activity.MAINTAINING, lastApplied);
                worked |= machine.maintain();
                worked |= patches.respond();
                worked |= patches.advance();
                damage.poll();
                worked |= continueCapture();
                asleep = !worked && !snapshotRequested && !adapter.needsMaintenance();
            }
        } catch (RuntimeException | VirtualMachineError thrown) {
            if (activity != Activity.LOADING && damage.tryHalt(thrown)) {
                cutShort = false;
                return true;
            }
            failed = true;
            recordFailure(thrown);
            String what = activity.text + " " + activityIndex + " failed: " + describe(thrown);
            inbox.report(new DriverInbox.FatalError(what, thrown));
            return false;
        } catch (Error thrown) {
            recordFailure(thrown); // The thread's handler reports it.
            throw thrown;
        }
        return worked;
    }

    /**
     * Takes the place of all other work. An imported state is published by the driver's restore, so
     * that the applied index never passes the core's commit index.
     */
    private boolean continueImport(ImportLoader loader) {
        switch (loader.stage()) {
            case ABANDONED -> {
                setActivity(Activity.MAINTAINING, lastApplied);
                loader.discard();
            }
            case COMMITTED -> {
                if (!discardIfSuperseded()) {
                    return false;
                }
            }
            default -> {
                setActivity(Activity.LOADING, loader.index());
                return loader.advance(lastApplied == 0 && queue.isEmpty());
            }
        }
        importLoader = null;
        return true;
    }

    private boolean isTurnOver() {
        return clock.now() - turnStartNanos >= turnNanosMax;
    }

    private void recordFailure(Throwable thrown) {
        if (activity == Activity.APPLYING && !isLibraryRefusal(thrown)) {
            failedIndex = activityIndex;
            applyFailure = thrown;
        }
    }

    /** The index of the entry whose application threw {@code cause}, or else 0. Any thread. */
    public long failedIndex(Throwable cause) {
        return cause.equals(applyFailure) ? failedIndex : 0;
    }

    private static boolean isLibraryRefusal(Throwable thrown) {
        return thrown instanceof UnsupportedVersionException
                || thrown instanceof MissingCodecException
                || thrown instanceof MachineMismatchException;
    }

    private void setActivity(Activity next, long index) {
        activity = next;
        activityIndex = index;
    }

    private static String describe(Throwable thrown) {
        if (isLibraryRefusal(thrown)) {
            return String.valueOf(thrown.getMessage());
        }
        return thrown instanceof OutOfMemoryError ? "out of memory" : thrown.toString();
    }

    /** Processes one batch of entries or one snapshot chunk. Returns false if there is no work. */
    private boolean step() {
        return switch (queue.peek()) {
            case null -> false;
            case EntryBatch ignored when damage.isHalted() -> discardIfSuperseded();
            case EntryBatch ignored -> {
                applyBatch();
                yield !stopped;
            }
            case Restore(SnapshotChunkQueue chunks, long bytesBefore) ->
                    restoreNextChunk(chunks, bytesBefore);
            case Rebase ignored when damage.isHalted() -> false;
            case Rebase(Checkpointer checkpointer, Position position) -> {
                setActivity(Activity.SNAPSHOTTING, position.index());
                queue.remove();
                checkpointer.captureAt(position);
                yield true;
            }
        };
    }

    /** An entry that cannot be applied is passed only by a snapshot that contains it. */
    private boolean discardIfSuperseded() {
        if (queue.stream().noneMatch(Restore.class::isInstance)) {
            return false;
        }
        while (queue.peek() instanceof EntryBatch) {
            queue.remove();
        }
        return true;
    }

    private boolean continueCapture() {
        setActivity(Activity.SNAPSHOTTING, lastApplied);
        return capture.turn(lastApplied);
    }

    private boolean restoreNextChunk(SnapshotChunkQueue chunks, long bytesBefore) {
        setActivity(Activity.LOADING, chunks.index());
        if (chunks.index() == importedIndex && lastApplied == 0) {
            publishRestored(chunks, bytesBefore);
            return true;
        }
        if (restorer == null) {
            restorer = SnapshotEnvelope.unwrap(own, adapter.restorer(chunks));
        }
        Bytes chunk = chunks.poll();
        if (chunk != null) {
            restorer.take(chunk);
            return true;
        }
        if (!chunks.isDrained()) {
            return false;
        }
        restorer.end();
        restorer = null;
        commitRestored(chunks.snapshot());
        publishRestored(chunks, bytesBefore);
        return true;
    }

    private void commitRestored(Snapshot snapshot) {
        entries.onRestored(snapshot);
        capture.onRestored();
        machine.applied(snapshot.lastIncludedIndex());
    }

    private void publishRestored(SnapshotChunkQueue chunks, long bytesBefore) {
        queue.remove();
        lastApplied = chunks.index();
        damage.onRestored();
        pendingRestores.decrementAndGet();
        entries.onPublished();
        inbox.report(new DriverInbox.EntriesApplied(lastApplied, bytesBefore - reportedBytes));
        reportedBytes = bytesBefore;
    }

    private void takeRequestedSnapshots() {
        setActivity(Activity.SNAPSHOTTING, lastApplied);
        if (snapshotRequested && snapshotGuard.hasRoom()) {
            snapshotRequested = false;
            capture.request(lastApplied);
        }
        backups.serve(lastApplied, adapter.isReplaying());
    }

    /**
     * Applies the queued entries up to the next snapshot point or restore, or until the turn is
     * over, then completes their proposals.
     */
    private void applyBatch() {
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
        long index = lastApplied;
        long bytes = 0;
        boolean snapshotDue = false;
        boolean full = false;
        boolean concernsDriver = false;
        while (!snapshotDue && !full && queue.peek() instanceof EntryBatch batch) {
            setActivity(Activity.APPLYING, batch.first());
            Check.that(
                    batch.first() == index + 1,
                    "entries reached the applier out of order or twice");
            int done = 0;
            while (!snapshotDue && !full && done < batch.payloads().size()) {
                Payload payload = batch.payloads().get(done++);
                setActivity(Activity.APPLYING, ++index);
                bytes += payload.size();
                EntryContent content = EntryCodec.decode(payload);
                concernsDriver |= !(content instanceof EntryContent.Proposed);
                entries.apply(index, content);
                adapter.onEntryApplied(index, batch.terms().applyAsLong(index));
                full = adapter.isBatchFull();
                full |= isTurnOver();
                snapshotDue = own.trigger.recordEntry(payload.size(), machine);
            }
            queue.remove();
            if (done < batch.payloads().size()) {
                List<Payload> rest = batch.payloads().subList(done, batch.payloads().size());
                queue.addFirst(new EntryBatch(index + 1, rest, batch.terms()));
            }
        }
        if (stopped) {
            return false;
        }
        setActivity(Activity.PUBLISHING, index);
        machine.applied(index);
        lingerNanos = machine.linger();
        snapshotBytes = machine.snapshotBytes() + own.sessions().snapshotBytes();
        lastApplied = index;
        entries.onPublished();
        reportedBytes += bytes;
        DriverInbox.EntriesApplied applied = new DriverInbox.EntriesApplied(index, bytes);
        if (concernsDriver || proposals.isAnyOvertaken()) {
            inbox.report(applied);
        } else {
            inbox.reportRoutine(applied);
        }
        if (snapshotDue && !snapshotPointsSuspended && snapshotGuard.hasRoom()) {
            setActivity(Activity.SNAPSHOTTING, index);
            capture.request(lastApplied);
        } else {
            continueCapture();
        }
        return true;
    }

    private void completeReads() {
        while (true) {
            WaitingReads.Read next = waitingReads.pollReadable(lastApplied);
            if (next == null) {
                return;
            }
            if (adapter.isReplaying()) {
                reads.complete(next.batch(), new ReadOutcome.Refused(Reason.STOPPED));
                setActivity(Activity.PUBLISHING, lastApplied);
                adapter.requireCoversStored(next.readIndex());
            }
            reads.complete(next.batch(), new ReadOutcome.Ready(lastApplied));
        }
    }

    /**
     * Removes and returns the reads whose deadline has passed, so that the driver can fail them.
     */
    public List<PendingReads.ReadBatch> removeExpiredReads(long now) {
        return waitingReads.removeExpired(now);
    }

    /** Stops completing requests. Returns the reads that still wait, which the caller must fail. */
    public List<PendingReads.ReadBatch> stop() {
        stopped = true;
        return waitingReads.removeExpired(Long.MAX_VALUE);
    }
}
