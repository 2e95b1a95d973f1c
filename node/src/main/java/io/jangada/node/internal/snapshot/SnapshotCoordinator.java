package io.jangada.node.internal.snapshot;

import io.jangada.node.Config;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.apply.Checkpointer;
import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.apply.DurableMachineAdapter;
import io.jangada.node.internal.apply.MachineMismatchException;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.wire.RepairMessage.SnapshotResponse;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Codec;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Coordinates snapshots on the Raft thread: has local snapshots written, compacts the log after
 * them, and replaces the log with a snapshot received from a peer. {@link SnapshotWorker} does the
 * file I/O. Owned by the driver.
 */
public final class SnapshotCoordinator<R> {
    private static final System.Logger LOG = System.getLogger(SnapshotCoordinator.class.getName());

    /** How often a snapshot is requested to replace a corrupt one. */
    private static final long REPLACE_RETRY_NANOS = 1_000_000_000L;

    private final Config config;
    private final Journal journal;
    private final SnapshotWorker worker;
    private final Applier<R> applier;
    private final CommitDispatcher<R> commitDispatcher;
    private final LogRetention retention;
    private final DiskSpacePolicy diskSpace;
    private final SnapshotRequests requests;
    private final SnapshotBackoff backoff;

    /** The index of the last snapshot that the state machine failed to save. */
    private long failedIndex;

    /** Null unless the state machine is durable. */
    private final @Nullable SnapshotTransfers transfers;

    /** The checkpoint that has yet to replace the log; see {@link LogRebase}. */
    private @Nullable Snapshot rebase;

    private boolean capturingCheckpoint;
    private long checkpointNotBeforeNanos;

    /** The followers that have lost their snapshot and have been offered no usable one. */
    private final SortedSet<ServerId> lostFollowers = new TreeSet<>();

    /** The snapshots that were passed to the worker, and those of them that became durable. */
    private long submittedWrites;

    private volatile long completedWrites;

    private @Nullable DeferredSnapshot deferred;

    /**
     * True while the newest snapshot is corrupt. A new one may then replace it even at the same
     * index.
     */
    private boolean replacingCorrupt;

    private long requestedAtNanos;

    /** The index of a downloaded snapshot that the core does not know of yet, or 0. */
    private long unregisteredIndex;

    /** Whether the core has the position of a snapshot whose content is lost. */
    private boolean stateLost;

    private boolean adoptingLostSnapshot;

    /** The state machine needs a peer's snapshot that includes this index; 0 if it needs none. */
    private volatile long neededIndex;

    private long repairCaptureNotBeforeNanos;

    /** A snapshot that waits until {@code term}, the current term when it was taken, is durable. */
    private record DeferredSnapshot(long index, Image image, long term, boolean checkpoint) {}

    /** {@code snapshot} is this member's newest snapshot. */
    public SnapshotCoordinator(
            Config config,
            Journal journal,
            SnapshotWorker worker,
            Applier<R> applier,
            CommitDispatcher<R> commitDispatcher,
            Snapshot snapshot,
            Runnable requestTurn,
            long now) {
        this.config = config;
        this.requests = new SnapshotRequests(worker, requestTurn);
        this.backoff = new SnapshotBackoff(config.core().electionTimeoutMin());
        this.journal = journal;
        this.worker = worker;
        this.applier = applier;
        this.commitDispatcher = commitDispatcher;
        this.retention = new LogRetention(config.snapshots(), snapshot.lastIncludedIndex());
        this.diskSpace =
                new DiskSpacePolicy(config.snapshots(), journal, retention, this::isDurable);
        Checkpointer checkpointer = applier.checkpointer();
        SnapshotExporter exporter = worker.exporter();
        this.transfers =
                checkpointer == null || exporter == null
                        ? null
                        : new SnapshotTransfers(
                                config.snapshots(),
                                journal,
                                checkpointer,
                                exporter,
                                new SnapshotBackoff(config.core().electionTimeoutMin()),
                                now);
        this.checkpointNotBeforeNanos = now;
        this.repairCaptureNotBeforeNanos = now;
    }

    private boolean isDurable() {
        DurableMachineAdapter<R> machine = applier.durable();
        return machine != null && machine.isDurable();
    }

    private boolean isWriting() {
        return deferred != null || isWriteInFlight();
    }

    private boolean isWriteInFlight() {
        return submittedWrites > completedWrites + worker.discardedWrites();
    }

    public SnapshotWorker worker() {
        return worker;
    }

    public SnapshotRequests requests() {
        return requests;
    }

    /** The number of snapshots that this member has written since it started. Any thread. */
    public long completedWrites() {
        return completedWrites;
    }

    /** Called after each turn. Completes the embedder's requests, or takes a snapshot for them. */
    public void serveRequests(long now, Status status) {
        if (requests.queue().size() == 0) {
            return;
        }
        if (stateLost || status.snapshotIndex() > status.commitIndex()) { // The snapshot was lost.
            requests.completeAll(new SaveSnapshotOutcome.Refused(Reason.BEHIND));
            return;
        }
        // Read before the review, which then sees why a write that has ended was discarded.
        boolean writing = isWriting();
        requests.review(replacingCorrupt ? -1 : status.snapshotIndex());
        if (!writing && requests.claimCapture(now)) {
            applier.requestSnapshot();
        }
    }

    public void onApplied(long index, long payloadBytes) {
        retention.onApplied(index, payloadBytes);
    }

    /**
     * Called when the newest snapshot has a corrupt chunk. The state machine still has the whole
     * state, so a new snapshot is written as soon as possible.
     */
    public void onCorrupt(String where) {
        LOG.log(
                Level.WARNING,
                where
                        + "; this snapshot is no longer served to peers, and a new snapshot will"
                        + " replace it");
        requestedAtNanos = Long.MIN_VALUE;
        replacingCorrupt = true;
    }

    /**
     * Called at every tick. Requests a snapshot if the last one is too old or corrupt, or if disk
     * use calls for one.
     */
    public void tick(long now, Raft raft, Consumer<Input> step) {
        if (rebase != null) {
            if (claimCheckpoint(now)) {
                applier.rebase(rebase);
            }
            return;
        }
        Status status = raft.status();
        registerDownloaded(status, step);
        if (stateLost) {
            return;
        }
        if (transfers != null && isDurable()) {
            transfers.tick(now, raft);
            boolean followerWaits = transfers.isCapturing() || !lostFollowers.isEmpty();
            if (followerWaits && status.role() == Standing.LEADER) {
                commitStoredEntries(raft, step);
            }
            writeIfDurable(raft);
            requestCheckpointIfNeeded(now, raft, step);
        } else if (!lostFollowers.isEmpty() && !replacingCorrupt) {
            provideSnapshot(now, raft, step);
        }
        retryFailedSnapshot(now, status);
        limitDiskUse(now, raft, step);
        long applied = status.lastApplied();
        if (replacingCorrupt
                && (requestedAtNanos == Long.MIN_VALUE
                        || now - requestedAtNanos >= REPLACE_RETRY_NANOS)) {
            requestedAtNanos = now;
            requestUnlessRetrying();
        }
        if (retention.checkSnapshotDue(now)) {
            retention.onSnapshotStarted(applied, now);
            requestUnlessRetrying();
        }
    }

    /** Called when the state machine's snapshot code has thrown. The log is not compacted. */
    public void onFailed(DriverInbox.SnapshotFailed failed, long now) {
        switch (failed.step()) {
            case SAVE -> {
                failedIndex = failed.index();
                backoff.onFailure(now);
                applier.suspendSnapshotPoints(true);
                requests.onFailed(failed.number());
            }
            case CAPTURE_EXPORT -> Objects.requireNonNull(transfers).onCaptureFailed(now);
            case READ_EXPORT -> Objects.requireNonNull(transfers).onReadFailed(failed.index(), now);
            case BACKUP, CLOSE -> {}
        }
        LOG.log(Level.WARNING, () -> describe(failed), failed.cause());
    }

    private String describe(DriverInbox.SnapshotFailed failed) {
        String consequence =
                switch (failed.step()) {
                    case SAVE ->
                            "the member tries again, and its log grows until a snapshot succeeds";
                    case CAPTURE_EXPORT, READ_EXPORT ->
                            "a peer needs it to catch up, so the member tries again";
                    case BACKUP -> "the caller that asked for it gets no snapshot";
                    case CLOSE -> "only closing it failed, so its resources may have leaked";
                };
        return "the state machine of member %s failed in the snapshot at index %d; %s"
                .formatted(config.self(), failed.index(), consequence);
    }

    private void retryFailedSnapshot(long now, Status status) {
        if (backoff.failures() == 0) {
            return;
        }
        if (status.snapshotIndex() >= failedIndex && !replacingCorrupt) {
            backoff.reset();
            applier.suspendSnapshotPoints(false);
        } else if (!backoff.isPausing(now) && !isWriting()) {
            backoff.restartPause(now);
            applier.requestSnapshot();
        }
    }

    private void requestUnlessRetrying() {
        if (backoff.failures() == 0) {
            applier.requestSnapshot();
        }
    }

    /** Whether a follower cannot catch up from this member, so that another should lead. */
    public boolean shouldHandOver(long now) {
        return transfers != null && transfers.keepsFailing(now);
    }

    /**
     * Ends a leader's replay without a quorum, because the follower that would complete one may be
     * waiting for the export. The machine stores only committed entries. A follower must not rely
     * on that, as its term may be older than the one that committed them.
     */
    private void commitStoredEntries(Raft raft, Consumer<Input> step) {
        Position stored = Objects.requireNonNull(applier.durable()).stored();
        long index = stored.index();
        if (index > raft.status().commitIndex() && index <= raft.status().lastLogIndex()) {
            Snapshot proof = new Snapshot(index, stored.term(), raft.members(index));
            step.accept(new Input.SnapshotReceived(proof));
        }
    }

    /** Replaces a full snapshot file, and makes the core offer a snapshot in place of entries. */
    private void requestCheckpointIfNeeded(long now, Raft raft, Consumer<Input> step) {
        Status status = raft.status();
        if (status.snapshotIndex() > 0) {
            offerToLostFollowers(raft, step);
        }
        long full = worker.newestFullIndex();
        boolean needed = !lostFollowers.isEmpty() || (full > 0 && full <= status.lastApplied());
        if (needed && claimCheckpoint(now)) {
            applier.requestSnapshot();
        }
    }

    /**
     * Gets the lost followers a full snapshot. The snapshot policy alone takes none in an idle
     * cluster. An existing snapshot is tried first, and a follower rejects it if it is too old.
     */
    private void provideSnapshot(long now, Raft raft, Consumer<Input> step) {
        Status status = raft.status();
        boolean neverOffered = status.snapshotIndex() > 0 && status.firstLogIndex() == 1;
        if (status.role() != Standing.LEADER) {
            lostFollowers.clear();
        } else if (neverOffered) {
            offerToLostFollowers(raft, step);
        } else if (status.lastApplied() > status.snapshotIndex()) {
            requestSnapshotForRepair(now);
        }
    }

    private void offerToLostFollowers(Raft raft, Consumer<Input> step) {
        if (lostFollowers.isEmpty()) {
            return;
        }
        compact(1, raft, step); // The core offers a snapshot only in place of compacted entries.
        while (!lostFollowers.isEmpty()) {
            // The core has ignored the follower's rejections.
            step.accept(new Input.Lost(lostFollowers.removeFirst()));
        }
    }

    private boolean claimCheckpoint(long now) {
        if (capturingCheckpoint || isWriting() || now - checkpointNotBeforeNanos < 0) {
            return false;
        }
        capturingCheckpoint = true;
        checkpointNotBeforeNanos = now + REPLACE_RETRY_NANOS;
        return true;
    }

    /** Compacts the log and requests a snapshot as {@link DiskSpacePolicy} decides. */
    private void limitDiskUse(long now, Raft raft, Consumer<Input> step) {
        Status status = raft.status();
        long snapshotIndex = status.snapshotIndex();
        long estimatedBytes = applier.snapshotBytes();
        worker.setSpaceLow(diskSpace.isSpaceLow(estimatedBytes));
        if (replacingCorrupt || snapshotIndex > status.commitIndex()) {
            return; // The snapshot is damaged or lost, so the log may be the only copy.
        }
        // A received snapshot that the log already covers is not restored, so it can be ahead.
        long covered = Math.min(snapshotIndex, status.lastApplied());
        long upTo = diskSpace.compactionIndex(covered, estimatedBytes);
        if (upTo > 0) {
            compact(upTo, raft, step);
        }
        if (deferred == null
                && !worker.isBusy()
                && diskSpace.claimSnapshot(now, status, estimatedBytes, worker.newestBytes())) {
            requestUnlessRetrying();
        }
    }

    private void compact(long upTo, Raft raft, Consumer<Input> step) {
        long index = upTo;
        if (transfers != null && !diskSpace.isSpaceLow(applier.snapshotBytes())) {
            index = transfers.limitCompaction(upTo, raft.status());
        }
        step.accept(new Input.Compact(index));
        journal.compact(raft.status().firstLogIndex() - 1);
    }

    /**
     * Writes a captured snapshot once the current term is durable. Its entries may have been
     * committed by the leader of a term that is not durable here, and a member that restarted with
     * the snapshot but without the term could follow an older leader.
     */
    public void onCaptured(DriverInbox.SnapshotCaptured event, Raft raft, long now) {
        Image image = event.image();
        requests.onCaptured();
        if (image == null) {
            requests.completeAll(new SaveSnapshotOutcome.Unsupported());
            return;
        }
        defer(
                new DeferredSnapshot(event.index(), image, raft.status().currentTerm(), false),
                raft,
                now);
    }

    private void defer(DeferredSnapshot next, Raft raft, long now) {
        if (isObsolete(next, raft)) {
            next.image.close();
            return;
        }
        retention.onSnapshotStarted(next.index, now);
        discardDeferred();
        deferred = next;
        writeIfDurable(raft);
    }

    public void onDurableEvent(DriverInbox.DurableEvent event, Raft raft, long now) {
        SnapshotTransfers exports = Objects.requireNonNull(transfers);
        switch (event) {
            case DriverInbox.CheckpointCaptured(long index, Image image) -> {
                requests.onCaptured();
                capturingCheckpoint = false;
                if (rebase != null) {
                    write(rebase, image, true);
                } else {
                    defer(
                            new DeferredSnapshot(index, image, raft.status().currentTerm(), true),
                            raft,
                            now);
                }
            }
            case DriverInbox.ExportCaptured captured -> exports.onCaptured(captured, raft, now);
            case DriverInbox.ExportReady ready -> exports.onReady(ready, now);
            case DriverInbox.ExportFailed failed -> exports.onFailed(failed, now);
        }
    }

    /** Returns the offer to send in place of the core's, or null to send none yet. */
    public Message.@Nullable InstallSnapshot toOffer(
            ServerId to, Message.InstallSnapshot offer, Raft raft, long now) {
        if (stateLost) {
            return null;
        }
        if (transfers == null || !isDurable()) {
            return offer;
        }
        Snapshot export =
                offer.term() == raft.status().currentTerm() ? transfers.offer(to, raft, now) : null;
        return export == null ? null : new Message.InstallSnapshot(offer.term(), export);
    }

    /** Responds to a peer that needs a snapshot that includes {@code minIndex}. */
    public SnapshotResponse offerForRepair(ServerId peer, long minIndex, Raft raft, long now) {
        Status status = raft.status();
        // The response carries the durable term, which must be one that has committed the snapshot.
        if (status.lastApplied() < Math.max(1, minIndex)
                || raft.durableTerm() != status.currentTerm()) {
            return new SnapshotResponse(null, false);
        }
        if (transfers != null && isDurable()) {
            return new SnapshotResponse(transfers.offerForRepair(peer, minIndex, now), true);
        }
        long index = status.snapshotIndex();
        if (index >= Math.max(1, minIndex) && !replacingCorrupt) {
            return new SnapshotResponse(
                    new Snapshot(index, raft.term(index), raft.members(index)), false);
        }
        requestSnapshotForRepair(now);
        return new SnapshotResponse(null, true);
    }

    /** Drops the log up to an applied entry that is damaged, once a snapshot includes it. */
    public void compactPast(long index, Raft raft, Consumer<Input> step, long now) {
        if (index > raft.status().snapshotIndex() || replacingCorrupt) {
            requestSnapshotForRepair(now);
            return;
        }
        step.accept(new Input.Compact(index));
        journal.compact(raft.status().firstLogIndex() - 1);
    }

    private void requestSnapshotForRepair(long now) {
        if (!isWriting() && now - repairCaptureNotBeforeNanos >= 0) {
            repairCaptureNotBeforeNanos = now + REPLACE_RETRY_NANOS;
            requestUnlessRetrying();
        }
    }

    /** Gives the core the position of the lost snapshot, and restores nothing. */
    public void continueWithoutState(Snapshot lost, Consumer<Input> step) {
        adoptingLostSnapshot = true;
        step.accept(new Input.SnapshotReceived(lost));
        adoptingLostSnapshot = false;
    }

    public boolean isStateLost() {
        return stateLost;
    }

    /** Sets the damaged entry that a peer's snapshot has to replace; 0 for none. */
    public void needSnapshotFor(long index) {
        if (!stateLost && index != neededIndex) {
            neededIndex = index;
        }
    }

    /** The index that a peer's snapshot has to include, or 0 if none is needed. Any thread. */
    public long neededIndex() {
        return neededIndex;
    }

    /** Called when a term and vote have become durable. */
    public void onHardStateSaved(Raft raft) {
        writeIfDurable(raft);
    }

    private void writeIfDurable(Raft raft) {
        DeferredSnapshot next = deferred;
        if (next == null || raft.durableTerm() < next.term) {
            return;
        }
        if (next.checkpoint && isWriteInFlight()) {
            return; // The worker would discard it. A tick tries again.
        }
        deferred = null;
        if (isObsolete(next, raft)) {
            next.image.close();
            return;
        }
        Members members = raft.members(next.index);
        if (members.voters().isEmpty()) {
            // This member is joining and has not reached its first configuration entry yet.
            next.image.close();
            requests.completeAll(new SaveSnapshotOutcome.Refused(Reason.BEHIND));
            return;
        }
        Snapshot snapshot = new Snapshot(next.index, raft.term(next.index), members);
        write(snapshot, next.image, next.checkpoint);
    }

    private void write(Snapshot snapshot, Image image, boolean checkpoint) {
        submittedWrites++;
        worker.write(snapshot, Codec.encode(snapshot.members()), image, checkpoint);
    }

    private boolean isObsolete(DeferredSnapshot next, Raft raft) {
        long newest = raft.status().snapshotIndex();
        boolean replacesFull = next.checkpoint && newest > 0 && newest == worker.newestFullIndex();
        return (replacingCorrupt || replacesFull) ? next.index < newest : next.index <= newest;
    }

    /** Closes the snapshot that waits for its term, if any. */
    public void discardDeferred() {
        if (deferred != null) {
            deferred.image.close();
            deferred = null;
        }
    }

    /** Called when this member's own snapshot at {@code index} is durable; compacts the log. */
    public void onWritten(long index, Raft raft, Consumer<Input> step) {
        replacingCorrupt = false;
        completedWrites = completedWrites() + 1;
        DurableMachineAdapter<R> machine = applier.durable();
        if (machine != null) {
            machine.onCheckpointWritten(index);
        }
        if (rebase != null) {
            step.accept(new Input.SnapshotReceived(rebase));
            rebase = null;
            return;
        }
        step.accept(new Input.SnapshotTaken(index));
        compact(retention.compactionIndex(index), raft, step);
        offerToLostFollowers(raft, step);
    }

    /**
     * Called when a download is complete. Even if the core does not restore this snapshot, it is
     * registered as the newest one once its entries are committed, because the older snapshot files
     * are soon deleted.
     */
    public void onDownloaded(Snapshot snapshot, Raft raft, Consumer<Input> step) {
        step.accept(new Input.SnapshotReceived(snapshot));
        long index = snapshot.lastIncludedIndex();
        if (neededIndex > 0
                && index >= neededIndex
                && index <= raft.status().commitIndex()
                && (stateLost || index > commitDispatcher.dispatchedIndex())) {
            restoreState(snapshot); // The log has these entries, so the core restores nothing.
        }
        unregisteredIndex = snapshot.lastIncludedIndex();
        registerDownloaded(raft.status(), step);
    }

    private void registerDownloaded(Status status, Consumer<Input> step) {
        if (unregisteredIndex > 0 && unregisteredIndex <= status.commitIndex()) {
            if (unregisteredIndex > status.snapshotIndex()
                    && unregisteredIndex >= status.firstLogIndex() - 1) {
                replacingCorrupt = false;
                step.accept(new Input.SnapshotTaken(unregisteredIndex));
            }
            unregisteredIndex = 0;
        }
    }

    public void fetch(Output.FetchSnapshot output) {
        List<ServerId> others = new ArrayList<>(output.snapshot().members().all());
        others.remove(config.self());
        worker.download(output.from(), output.snapshot(), others);
    }

    public void restore(Output.Restore output) {
        Snapshot snapshot = output.snapshot();
        if (adoptingLostSnapshot) {
            stateLost = true;
            neededIndex = snapshot.lastIncludedIndex();
            commitDispatcher.awaitRestore(snapshot.lastIncludedIndex());
            return;
        }
        long write = output.write();
        if (write > 0) {
            journal.reset(write, snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        }
        restoreState(snapshot);
    }

    private void restoreState(Snapshot snapshot) {
        replacingCorrupt = false;
        stateLost = false;
        neededIndex = 0;
        commitDispatcher.onRestored(snapshot.lastIncludedIndex());
        retention.onRestored(snapshot.lastIncludedIndex());
        load(snapshot);
    }

    /**
     * Restores the snapshot at startup. If it was lost, the commit index is lower and nothing is
     * restored.
     */
    public void start(Snapshot snapshot, long commitIndex) {
        if (commitIndex > 0 && commitIndex == snapshot.lastIncludedIndex()) {
            load(snapshot);
        }
    }

    /**
     * Called at startup, after {@link #start}.
     *
     * @throws MachineMismatchException if the state machine does not belong to this log
     */
    public void planRebase(Raft raft, boolean forced) {
        DurableMachineAdapter<R> machine = applier.durable();
        rebase = machine == null ? null : LogRebase.plan(machine.stored(), raft, forced);
        if (machine != null && rebase != null) {
            LOG.log(
                    Level.WARNING,
                    "the state machine has entries up to index %d that the log lacks; the member keeps them, continues after index %d, and ends all client sessions"
                            .formatted(machine.stored().index(), rebase.lastIncludedIndex()));
        }
    }

    /** Whether the log is about to be replaced, so that nothing may be appended to it. */
    public boolean isRebasing() {
        return rebase != null;
    }

    /** Restores the state machine from a snapshot on disk. */
    private void load(Snapshot snapshot) {
        SnapshotChunkQueue chunks = new SnapshotChunkQueue(snapshot, applier::wake, worker::wake);
        applier.restore(chunks);
        worker.restore(chunks);
    }

    /**
     * Handles a chunk request or response. Returns false for any other message, which is for the
     * core.
     */
    public boolean tryHandle(
            ServerId from, Message message, List<Payload> payloads, Raft raft, long now) {
        return switch (message) {
            case Message.AppendRejected rejected -> {
                // Only a follower without its snapshot rejects the first entry of the log.
                if (rejected.prevLogIndex() == 0 && rejected.term() == raft.durableTerm()) {
                    lostFollowers.add(from);
                }
                yield false;
            }
            case Message.FetchSnapshot request -> {
                if (transfers != null) {
                    transfers.onChunkRequest(from, request, now);
                }
                worker.onChunkRequest(from, request);
                yield true;
            }
            case Message.SnapshotChunk chunk -> {
                worker.onChunkResponse(from, chunk, payloads);
                yield true;
            }
            default -> false;
        };
    }
}
