package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.SpaceEffect;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.apply.ApplyQueue.EntryBatch;
import io.jangada.node.internal.apply.ApplyQueue.Rebase;
import io.jangada.node.internal.apply.ApplyQueue.Restore;
import io.jangada.node.internal.apply.ApplyQueue.Work;
import io.jangada.node.internal.apply.ApplyStatus.Activity;
import io.jangada.node.internal.event.EventSink;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.PendingReads;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.queue.SnapshotImport;
import io.jangada.node.runtime.Agent;
import io.jangada.node.runtime.Clock;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Applies committed entries to the state machine, in order and exactly once, on the apply thread.
 * It completes this member's proposals (matched by proposal id) and reads (matched by read index),
 * always after the state machine has published the batch that they belong to. Between two batches
 * it takes snapshots, and it restores a snapshot when one replaces log entries.
 *
 * <p>This class decides when these happen, and {@link BatchApplier}, {@link ReadCompleter}, {@link
 * SnapshotCapture} and {@link StateRestorer} do them. All but entries are rare, so a turn calls for
 * the rest only what has asked for it.
 *
 * <p>The driver fills the work queue and bounds its size in bytes. A turn, and with it a batch,
 * ends at a time limit, so that a backlog does not hold back the results of entries that are
 * applied.
 */
public final class Applier<R> implements Agent {
    /** {@link StateMachine#maintain} is promised two calls a second. */
    static final long POLL_NANOS = 500_000_000L;

    private final StateMachine<R> machine;
    private final MachineAdapter<R> adapter;
    private final NodeState own;
    private final EntryApplier<R> entries;
    private final ApplyQueue queue = new ApplyQueue();
    private final ApplyStatus status;
    private final BatchApplier<R> batches;
    private final StateRestorer restores;
    private final SnapshotCapture capture;
    private final SnapshotGuard snapshotGuard;
    private final ReadCompleter reads;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final Clock clock;
    private final long turnNanosMax;

    private final BackupRequests backups;
    private final StateDigests digests;

    /** Set by the driver, cleared by the apply thread. */
    private volatile boolean snapshotRequested;

    /** Set by the driver while it retries a failed snapshot at its own pace. */
    private volatile boolean snapshotPointsSuspended;

    /** The last turn left nothing that waits for time to pass. */
    private volatile boolean asleep;

    /** Whether the next turn maintains the state machine, even if that does not ask for it. */
    private volatile boolean maintenanceRequested = true;

    /** Whether a batch has followed the last maintenance, which is then due within a poll. */
    private boolean maintenanceOwed;

    private long maintainedNanos;

    /**
     * The last turn ran out of time. Its work is finished before the state machine's maintenance,
     * which would slow it down, and before new work, which would starve the maintenance.
     */
    private boolean cutShort;

    private final PatchMailbox patches;

    public Applier(
            MachineAdapter<R> adapter,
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
        this.adapter = adapter;
        this.machine = adapter.machine();
        this.own = state;
        this.capture = new SnapshotCapture(adapter, snapshotGuard, inbox, wake, own);
        this.status = new ApplyStatus(adapter);
        this.entries = new EntryApplier<>(adapter, own, proposals, self, boot);
        this.patches = new PatchMailbox(adapter, inbox, this::wake);
        this.snapshotGuard = snapshotGuard;
        this.digests = new StateDigests(machine, own.timers(), snapshotGuard);
        this.batches =
                new BatchApplier<>(
                        adapter, own, entries, proposals, queue, status, digests, inbox, clock);
        this.restores = new StateRestorer(adapter, own, entries, capture, queue, status, inbox);
        this.reads = new ReadCompleter(reads, adapter, status, restores, wake);
        this.inbox = inbox;
        this.backups = new BackupRequests(machine, own.timers(), snapshotGuard, clock, wake);
        this.clock = clock;
        this.turnNanosMax = turnNanosMax;
        this.wake = wake;
    }

    /** Call this before the first turn, and only if {@code target} is empty. */
    public void allowImport(SnapshotImport shared, DurableStateMachine<R> target) {
        restores.allowImport(shared, target);
    }

    /** Queues committed payloads of one term, from index {@code first} on. Driver thread. */
    public void apply(long first, List<Payload> payloads, long term) {
        queue.add(new EntryBatch(first, term, payloads));
        wake.run();
    }

    /** Queues the capture of a checkpoint that replaces a sole member's log. Driver thread. */
    public void rebase(Position position) {
        queue.add(new Rebase(position));
        wake.run();
    }

    /** The position that the state machine had on disk at the start, if any. Any thread. */
    public Position stored() {
        return adapter.stored();
    }

    /** See {@link DurableStateMachine#isDiskFull}. Any thread. */
    public boolean isDiskFull() {
        return adapter.isDiskFull();
    }

    /** See {@link StateMachine#spaceEffect}. Any thread. */
    public SpaceEffect spaceEffect(Bytes command) {
        return machine.spaceEffect(command);
    }

    public SnapshotCapture capture() {
        return capture;
    }

    public EntryApplier<R> entries() {
        return entries;
    }

    /** Queues a restore from the snapshot that the given queue delivers. Driver thread. */
    public void restore(SnapshotChunkQueue chunks) {
        restores.enqueue(chunks);
        wake.run();
    }

    /** Whether a restore is queued or running. Any thread. */
    public boolean hasPendingRestore() {
        return restores.isPending();
    }

    public ApplyStatus status() {
        return status;
    }

    public PatchMailbox patches() {
        return patches;
    }

    /** Requests a turn that includes the state machine's maintenance. Any thread. */
    public void wake() {
        maintenanceRequested = true;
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

    public StateDigests digests() {
        return digests;
    }

    /** Completes {@code batch} as soon as {@code readIndex} is applied. Driver thread. */
    public void read(long readIndex, PendingReads.ReadBatch batch) {
        reads.read(readIndex, batch);
    }

    public NodeState state() {
        return own;
    }

    public long lastApplied() {
        return status.lastApplied();
    }

    /**
     * Whether the state machine holds the published state of {@link #lastApplied}. Apply thread
     * only, between two turns.
     */
    boolean isStateReadable() {
        return isStateWhole()
                && !status.hasFailed()
                && !status.isStopped()
                && !adapter.isReplaying();
    }

    /** Whether the state is that between two batches. */
    private boolean isStateWhole() {
        return !restores.isRestoring()
                && !status.isHalted()
                && !restores.isImportUnpublished()
                && !batches.isWaiting();
    }

    /**
     * Starts a flush of a durable machine after the last turn. Returns a test for its completion,
     * or null if there is nothing to flush or no room for it.
     */
    public @Nullable BooleanSupplier flushMachine() {
        return status.hasFailed() || !isStateWhole() ? null : adapter.flush(status.lastApplied());
    }

    @Override
    public long patience(long usualNanos) {
        boolean untimed = asleep && !maintenanceOwed && !adapter.needsMaintenance();
        long nanos = untimed ? usualNanos : Math.min(usualNanos, POLL_NANOS);
        return capture.isPending() ? capture.patience(nanos) : nanos;
    }

    /** Wakes a sleeping apply thread if the state machine has found work meanwhile. Any thread. */
    public void wakeForMaintenance() {
        if (asleep && adapter.needsMaintenance()) {
            wake.run();
        }
    }

    /** The value of {@link StateMachine#linger} after the last batch. */
    public long lingerNanos() {
        return batches.lingerNanos();
    }

    /** The value of {@link StateMachine#snapshotBytes} after the last batch, plus the sessions. */
    public long snapshotBytes() {
        return batches.snapshotBytes();
    }

    @Override
    public boolean doWork() {
        asleep = false;
        if (status.isStopped() || status.hasFailed()) {
            return false;
        }
        synchronized (queue) { // Work and reads are admitted as of the same moment.
            if (!cutShort) {
                queue.admit();
            }
            if (reads.isAnyWaiting()) {
                reads.admit();
            }
        }
        boolean resumes = cutShort; // the incoming work needs another turn
        cutShort = false;
        try {
            return (own.events().hasTopics() ? takeTurnWithEvents() : takeTurn(clock.now()))
                    || resumes;
        } catch (RuntimeException | VirtualMachineError thrown) {
            if (!status.isLoading() && status.tryHalt(thrown)) {
                cutShort = false;
                return true;
            }
            inbox.report(status.fail(thrown));
            return false;
        } catch (Error thrown) {
            inbox.report(status.fail(thrown));
            throw thrown;
        }
    }

    private boolean takeTurnWithEvents() {
        return ScopedValue.where(EventSink.CURRENT, own.events()).call(() -> takeTurn(clock.now()));
    }

    private boolean takeTurn(long now) {
        // No new batch follows one that has waited, or reads would never find the state whole.
        boolean hasWaited = batches.isWaiting();
        if (!hasWaited && restores.isImporting()) {
            backups.serve(status.lastApplied(), true);
            return restores.continueImport();
        }
        long deadline = now + turnNanosMax;
        boolean worked = hasWaited && applyBatch(deadline);
        while (!hasWaited && !cutShort && step(deadline)) {
            worked = true;
            cutShort = queue.peek() != null && clock.now() - deadline >= 0;
        }
        if (batches.isWaiting()) {
            return worked;
        }
        boolean restoring = restores.isRestoring();
        if (status.isHalted()) {
            backups.serve(status.lastApplied(), true);
            return (!restoring && patches.respond()) || worked;
        }
        if (!restoring && snapshotRequested && snapshotGuard.hasRoom()) {
            snapshotRequested = false;
            takeSnapshot();
        }
        if (!restoring && backups.queue().size() > 0) {
            status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
            backups.serve(status.lastApplied(), adapter.isReplaying());
        }
        if (reads.isAnyWaiting()) {
            reads.completeReads();
        }
        if (!restoring && !status.isStopped()) {
            status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
            worked |= capture.isPending() && capture.doWork(status.lastApplied());
            worked |= !cutShort && maintainIfDue(now, worked);
        }
        return worked;
    }

    private void takeSnapshot() {
        status.setActivity(Activity.SNAPSHOTTING, status.lastApplied());
        capture.request(status.lastApplied());
    }

    /** Ends a turn, and returns whether the state machine had work. */
    private boolean maintainIfDue(long now, boolean hasWorked) {
        boolean isDue =
                maintenanceRequested
                        || adapter.needsMaintenance()
                        || (maintenanceOwed && now - maintainedNanos >= POLL_NANOS);
        boolean worked = isDue && maintain(now);
        asleep =
                !hasWorked
                        && !worked
                        && !snapshotRequested
                        && !(isDue && adapter.needsMaintenance());
        return worked;
    }

    private boolean maintain(long now) {
        maintenanceRequested = false;
        maintenanceOwed = false;
        maintainedNanos = now;
        status.setActivity(Activity.MAINTAINING, status.lastApplied());
        boolean worked = adapter.calls().call("maintain", machine::maintain);
        worked |= adapter.calls().call("patcher", patches::respond);
        worked |= adapter.calls().call("patcher", patches::advance);
        adapter.calls().run("damage", status::pollDamage);
        if (worked) {
            maintenanceRequested = true;
        }
        return worked;
    }

    /** The index of the entry whose application threw {@code cause}, or else 0. Any thread. */
    public long failedIndex(Throwable cause) {
        return status.failedIndex(cause);
    }

    /** Processes one batch of entries or one snapshot chunk. Returns false if there is no work. */
    private boolean step(long deadline) {
        Work next = queue.peek();
        if (next instanceof EntryBatch && !status.isHalted()) {
            return applyBatch(deadline);
        }
        return next != null && replaceState(next);
    }

    /** Returns whether more work may follow in this turn. */
    private boolean applyBatch(long deadline) {
        maintenanceOwed = adapter.hasBackgroundWork();
        boolean snapshotDue = batches.applyBatch(deadline);
        if (snapshotDue && !snapshotPointsSuspended && snapshotGuard.hasRoom()) {
            takeSnapshot();
        }
        return !status.isStopped() && !batches.isWaiting();
    }

    private boolean replaceState(Work next) {
        maintenanceRequested = true;
        return switch (next) {
            case EntryBatch _ -> queue.discardIfSuperseded();
            case Restore restore -> restores.restoreNextChunk(restore);
            case Rebase ignored when status.isHalted() -> false;
            case Rebase(Position position) -> {
                status.setActivity(Activity.SNAPSHOTTING, position.index());
                queue.remove();
                entries.timers().replayWithoutLog(status.lastApplied());
                capture.captureAt(position);
                yield true;
            }
        };
    }

    /**
     * Removes and returns the reads whose deadline has passed, so that the driver can fail them.
     */
    public List<PendingReads.ReadBatch> removeExpiredReads(long now) {
        return reads.removeExpired(now);
    }

    /** Stops completing requests. Returns the reads that still wait, which the caller must fail. */
    public List<PendingReads.ReadBatch> stop() {
        status.stop();
        return reads.removeExpired(Long.MAX_VALUE);
    }
}
