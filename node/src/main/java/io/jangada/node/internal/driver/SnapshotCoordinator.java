package io.jangada.node.internal.driver;

import io.jangada.node.Config;
import io.jangada.node.Image;
import io.jangada.node.Reason;
import io.jangada.node.SaveSnapshotOutcome;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.snapshot.SnapshotWorker;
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
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Coordinates snapshots on the Raft thread: has local snapshots written, compacts the log after
 * them, and replaces the log with a snapshot received from a peer. {@link SnapshotWorker} does the
 * file I/O. Owned by the driver.
 */
final class SnapshotCoordinator<R> {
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

    /** A snapshot that waits until {@code term}, the current term when it was taken, is durable. */
    private record DeferredSnapshot(long index, Image image, long term) {}

    /** {@code snapshot} is this member's newest snapshot. */
    SnapshotCoordinator(
            Config config,
            Journal journal,
            SnapshotWorker worker,
            Applier<R> applier,
            CommitDispatcher<R> commitDispatcher,
            Snapshot snapshot,
            Runnable requestTurn) {
        this.config = config;
        this.requests = new SnapshotRequests(worker, requestTurn);
        this.journal = journal;
        this.worker = worker;
        this.applier = applier;
        this.commitDispatcher = commitDispatcher;
        this.retention = new LogRetention(config.snapshots(), snapshot.lastIncludedIndex());
        this.diskSpace = new DiskSpacePolicy(config.snapshots(), journal, retention);
    }

    SnapshotRequests requests() {
        return requests;
    }

    /** The number of snapshots that this member has written since it started. Any thread. */
    long completedWrites() {
        return completedWrites;
    }

    /** Called after each turn. Completes the embedder's requests, or takes a snapshot for them. */
    void serveRequests(long now, Status status) {
        if (requests.queue().size() == 0) {
            return;
        }
        if (status.snapshotIndex() > status.commitIndex()) { // The snapshot was lost.
            requests.completeAll(new SaveSnapshotOutcome.Refused(Reason.BEHIND));
            return;
        }
        // Read before the review, which then sees why a write that has ended was discarded.
        boolean writing =
                deferred != null || submittedWrites > completedWrites + worker.discardedWrites();
        requests.review(replacingCorrupt ? -1 : status.snapshotIndex());
        if (!writing && requests.claimCapture(now)) {
            applier.requestSnapshot();
        }
    }

    void onApplied(long index, long payloadBytes) {
        retention.onApplied(index, payloadBytes);
    }

    /**
     * Called when the newest snapshot has a corrupt chunk. The state machine still has the whole
     * state, so a new snapshot is written as soon as possible.
     */
    void onCorrupt(String where) {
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
    void tick(long now, Raft raft, Consumer<Input> step) {
        Status status = raft.status();
        registerDownloaded(status, step);
        limitDiskUse(now, raft, step);
        long applied = status.lastApplied();
        if (replacingCorrupt
                && (requestedAtNanos == Long.MIN_VALUE
                        || now - requestedAtNanos >= REPLACE_RETRY_NANOS)) {
            requestedAtNanos = now;
            applier.requestSnapshot();
        }
        if (retention.checkSnapshotDue(now)) {
            retention.onSnapshotStarted(applied, now);
            applier.requestSnapshot();
        }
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
            applier.requestSnapshot();
        }
    }

    private void compact(long upTo, Raft raft, Consumer<Input> step) {
        step.accept(new Input.Compact(upTo));
        journal.compact(raft.status().firstLogIndex() - 1);
    }

    /**
     * Writes a captured snapshot once the current term is durable. Its entries may have been
     * committed by the leader of a term that is not durable here, and a member that restarted with
     * the snapshot but without the term could follow an older leader.
     */
    void onCaptured(DriverInbox.SnapshotCaptured event, Raft raft, long now) {
        Image image = event.image();
        requests.onCaptured();
        if (image == null) {
            requests.completeAll(new SaveSnapshotOutcome.Unsupported());
            return;
        }
        if (isObsolete(event.index(), raft)) {
            image.close();
            return;
        }
        retention.onSnapshotStarted(event.index(), now);
        discardDeferred();
        deferred = new DeferredSnapshot(event.index(), image, raft.status().currentTerm());
        writeIfDurable(raft);
    }

    /** Called when a term and vote have become durable. */
    void onHardStateSaved(Raft raft) {
        writeIfDurable(raft);
    }

    private void writeIfDurable(Raft raft) {
        DeferredSnapshot next = deferred;
        if (next == null || raft.durableTerm() < next.term) {
            return;
        }
        deferred = null;
        if (isObsolete(next.index, raft)) {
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
        submittedWrites++;
        worker.write(snapshot, Codec.encode(snapshot.members()), next.image);
    }

    private boolean isObsolete(long index, Raft raft) {
        long newest = raft.status().snapshotIndex();
        return replacingCorrupt ? index < newest : index <= newest;
    }

    /** Closes the snapshot that waits for its term, if any. */
    void discardDeferred() {
        if (deferred != null) {
            deferred.image.close();
            deferred = null;
        }
    }

    /** Called when this member's own snapshot at {@code index} is durable; compacts the log. */
    void onWritten(long index, Raft raft, Consumer<Input> step) {
        replacingCorrupt = false;
        completedWrites = completedWrites() + 1;
        step.accept(new Input.SnapshotTaken(index));
        compact(retention.compactionIndex(index), raft, step);
    }

    /**
     * Called when a download is complete. Even if the core does not restore this snapshot, it is
     * registered as the newest one once its entries are committed, because the older snapshot files
     * are soon deleted.
     */
    void onDownloaded(Snapshot snapshot, Raft raft, Consumer<Input> step) {
        step.accept(new Input.SnapshotReceived(snapshot));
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

    void fetch(Output.FetchSnapshot output) {
        List<ServerId> others = new ArrayList<>(output.snapshot().members().all());
        others.remove(config.self());
        worker.download(output.from(), output.snapshot(), others);
    }

    void restore(Output.Restore output) {
        replacingCorrupt = false;
        Snapshot snapshot = output.snapshot();
        long write = output.write();
        if (write > 0) {
            journal.reset(write, snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        }
        commitDispatcher.onRestored(snapshot.lastIncludedIndex());
        retention.onRestored(snapshot.lastIncludedIndex());
        load(snapshot);
    }

    /**
     * Restores the snapshot at startup. If it was lost, the commit index is lower and nothing is
     * restored.
     */
    void start(Snapshot snapshot, long commitIndex) {
        if (commitIndex > 0 && commitIndex == snapshot.lastIncludedIndex()) {
            load(snapshot);
        }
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
    boolean tryHandle(ServerId from, Message message, List<Payload> payloads) {
        return switch (message) {
            case Message.FetchSnapshot request -> {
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
