package io.jangada.node.internal.snapshot;

import io.jangada.node.Clock;
import io.jangada.node.Image;
import io.jangada.node.Part;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.apply.SnapshotGuard;
import io.jangada.node.internal.budget.IdlePolicy;
import io.jangada.node.internal.budget.MemberBudget;
import io.jangada.node.internal.budget.SharedRate;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.queue.SnapshotImport;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Payload;
import io.jangada.node.storage.Snapshots;
import io.jangada.node.storage.Snapshots.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Does all snapshot file I/O on the snapshot thread, about one chunk per turn. It writes this
 * member's snapshots, serves chunks to peers, downloads a snapshot that this member needs, streams
 * a snapshot to the applier, and scrubs the newest snapshot when idle. The driver submits the tasks
 * and receives the results in its inbox.
 *
 * <p>One lock guards the task queue and is held only to add or remove a task.
 */
public final class SnapshotWorker implements Part {
    /**
     * The most queued download tasks, chunk requests and chunks. More are dropped, and their
     * senders retry.
     */
    private static final int DROPPABLE_TASKS_MAX = 16;

    /** The time between two chunks that are read only to verify their checksums (R18). */
    private static final long SCRUB_INTERVAL_NANOS = 1_000_000_000L;

    /**
     * The time per second that may be spent writing and fsyncing downloaded chunks. A download thus
     * runs as fast as an idle disk allows, and backs off for longer on a disk that is busy.
     */
    private static final long DOWNLOAD_NANOS_PER_SECOND = 500_000_000L;

    /**
     * The time before a download that ran out of space is retried. Each attempt fills the disk for
     * the WAL and for other programs.
     */
    private static final long DISK_FULL_BACKOFF_NANOS = 5_000_000_000L;

    /** Nanoseconds after a peer's last request for a chunk until its download counts as ended. */
    private static final long PEER_DOWNLOAD_TIMEOUT_NANOS = 10_000_000_000L;

    /** How often rate limits and request timeouts are checked during such work. */
    private static final long ACTIVE_POLL_NANOS = 50_000_000L;

    private sealed interface Task {}

    private sealed interface Droppable extends Task {}

    private record WriteTask(Snapshot snapshot, Bytes members, Image image, boolean checkpoint)
            implements Task {}

    private record DownloadTask(
            ServerId leader, Snapshot snapshot, List<ServerId> others, long importBytesMax)
            implements Droppable {}

    private record ChunkRequest(ServerId from, Message.FetchSnapshot request)
            implements Droppable {}

    private record ChunkResponse(
            ServerId from, Message.SnapshotChunk response, List<Payload> payloads)
            implements Droppable {}

    private record RestoreTask(SnapshotChunkQueue chunks) implements Task {}

    private final Snapshots files;
    private final SnapshotGuard guard;
    private final SnapshotPolicy policy;
    private final Clock clock;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private int droppableTasks;

    /** Null unless the state machine is durable. */
    private final @Nullable SnapshotExporter exporter;

    private final IdlePolicy idle;
    private final SharedRate.Share hostWriteRate;
    private final SharedRate.Share hostScrubRate;
    private final RateLimiter writeLimiter;
    private final RateLimiter downloadLimiter = new RateLimiter(DOWNLOAD_NANOS_PER_SECOND);
    private @Nullable ActiveWrite activeWrite;
    private @Nullable Download download;

    /** Null unless the state machine was empty at the start, and can import a snapshot. */
    private @Nullable SnapshotImport snapshotImport;

    /** The snapshot that is being streamed to the applier. */
    private @Nullable SnapshotChunkQueue activeRestore;

    private int nextRestoredChunk;

    /**
     * Restores that wait for the previous one to finish, because the state machine takes them in
     * order.
     */
    private final ArrayDeque<SnapshotChunkQueue> queuedRestores = new ArrayDeque<>();

    /** When a download last ran out of space. The flag is cleared when a download succeeds. */
    private long diskFullAtNanos;

    private boolean diskFull;
    private int scrubbedChunk;
    private long scrubbedAtNanos;
    private long servedAtNanos;

    /** This and the next three fields are written by the snapshot thread and read by any thread. */
    private volatile long corruptSnapshots;

    private volatile DownloadProgress downloadProgress = DownloadProgress.NONE;
    private volatile boolean busy;
    private volatile long newestBytes;

    /** The index of the newest snapshot if it is a full one, and otherwise 0. */
    private volatile long newestFullIndex;

    /** The writes that ended without a snapshot, and those of them that ran out of space. */
    private volatile long discardedWrites;

    private volatile long diskFullWrites;
    private volatile long diskFullDownloads;

    /** Written by the driver. */
    private volatile boolean spaceLow;

    /** The bytes downloaded so far, and the size of the snapshot. */
    public record DownloadProgress(long bytes, long totalBytes) {
        static final DownloadProgress NONE = new DownloadProgress(0, 0);
    }

    public SnapshotWorker(
            Snapshots files,
            SnapshotGuard guard,
            SnapshotPolicy policy,
            Clock clock,
            DriverInbox inbox,
            Runnable wake,
            @Nullable SnapshotExporter exporter,
            MemberBudget budget) {
        this.idle = budget.idle;
        this.hostWriteRate = budget.newSnapshotShare();
        this.hostScrubRate = budget.newScrubShare();
        this.exporter = exporter;
        this.files = files;
        this.guard = guard;
        this.policy = policy;
        this.clock = clock;
        this.inbox = inbox;
        this.wake = wake;
        this.writeLimiter = new RateLimiter(policy.bytesPerSecond());
        this.scrubbedAtNanos = clock.now();
        this.servedAtNanos = scrubbedAtNanos - PEER_DOWNLOAD_TIMEOUT_NANOS;
    }

    /** A snapshot of this member that is being written to disk. */
    private static final class ActiveWrite {
        final Snapshot snapshot;
        final Image image;
        boolean fullyRead;
        long bytes;

        ActiveWrite(Snapshot snapshot, Image image) {
            this.snapshot = snapshot;
            this.image = image;
        }
    }

    /** Converts a manifest to the Raft core's description of a snapshot. */
    public static Snapshot toSnapshot(Manifest manifest) {
        return new Snapshot(manifest.index(), manifest.term(), Payload.members(manifest.members()));
    }

    /** Call this before the first turn. */
    public void allowImport(SnapshotImport shared) {
        snapshotImport = shared;
    }

    // The driver calls the following methods.

    /**
     * Writes {@code image} and closes it. It is discarded if another write or a download is in
     * progress.
     */
    public void write(Snapshot snapshot, Bytes members, Image image, boolean checkpoint) {
        submit(new WriteTask(snapshot, members, image, checkpoint));
    }

    /** Null unless the state machine is durable. */
    public @Nullable SnapshotExporter exporter() {
        return exporter;
    }

    public SnapshotGuard guard() {
        return guard;
    }

    /** The index of the newest snapshot, or 0 if there is none or it is a checkpoint. */
    public long newestFullIndex() {
        return newestFullIndex;
    }

    /**
     * Downloads a snapshot, trying {@code others} before the leader. A repeated call is harmless.
     */
    public void download(ServerId leader, Snapshot snapshot, List<ServerId> others) {
        download(leader, snapshot, others, 0);
    }

    /** Likewise, but tries to import a snapshot of at most {@code importBytesMax}. */
    void download(ServerId leader, Snapshot snapshot, List<ServerId> others, long importBytesMax) {
        submit(new DownloadTask(leader, snapshot, others, importBytesMax));
    }

    public void onChunkRequest(ServerId from, Message.FetchSnapshot request) {
        submit(new ChunkRequest(from, request));
    }

    public void onChunkResponse(
            ServerId from, Message.SnapshotChunk chunk, List<Payload> payloads) {
        submit(new ChunkResponse(from, chunk, payloads));
    }

    /** Streams the snapshot that the given queue names into that queue. */
    public void restore(SnapshotChunkQueue chunks) {
        submit(new RestoreTask(chunks));
    }

    /** While disk space is low, superseded snapshots are deleted without waiting for the next. */
    public void setSpaceLow(boolean low) {
        boolean unnoticed = low && !spaceLow && !idle.pollsLowSpace();
        spaceLow = low;
        if (unnoticed) {
            wake.run();
        }
    }

    /** Whether a snapshot is being written or received, so that another would be dropped. */
    public boolean isBusy() {
        return busy;
    }

    /** The number of calls of {@link #write} that ended without a snapshot. */
    public long discardedWrites() {
        return discardedWrites;
    }

    /** The number of calls of {@link #write} that ran out of space. */
    public long diskFullWrites() {
        return diskFullWrites;
    }

    /** The number of downloads that ran out of space. */
    public long diskFullDownloads() {
        return diskFullDownloads;
    }

    /** The size of the newest snapshot; 0 without one. */
    public long newestBytes() {
        return newestBytes;
    }

    private void submit(Task task) {
        boolean mayBeDropped = task instanceof Droppable;
        synchronized (this) {
            if (mayBeDropped && droppableTasks >= DROPPABLE_TASKS_MAX) {
                return;
            }
            droppableTasks += mayBeDropped ? 1 : 0;
            tasks.add(task);
        }
        wake.run();
    }

    public void wake() {
        wake.run();
    }

    /**
     * Closes the snapshot that is being written and those that are queued. Call it after the last
     * turn.
     */
    public void close() {
        abortWrite();
        if (exporter != null) {
            exporter.close();
        }
        for (Task task = pollTask(); task != null; task = pollTask()) {
            if (task instanceof WriteTask write) {
                write.image.close();
            }
        }
        guard.closeReleased();
    }

    /**
     * Abandons the write in progress, if any. Its source was already closed if it was read to the
     * end.
     */
    private void abortWrite() {
        if (activeWrite != null && !activeWrite.fullyRead) {
            activeWrite.image.close();
        }
        if (activeWrite != null) {
            countDiscardedWrite(false);
        }
        activeWrite = null;
    }

    private void countDiscardedWrite(boolean noSpace) {
        diskFullWrites = diskFullWrites() + (noSpace ? 1 : 0);
        discardedWrites = discardedWrites() + 1;
    }

    private synchronized @Nullable Task pollTask() {
        Task task = tasks.poll();
        if (task instanceof Droppable) {
            droppableTasks--;
        }
        return task;
    }

    @Override
    public boolean turn() {
        long now = clock.now();
        if (deleteSuperseded(now)) {
            return true;
        }
        boolean exported = exporter != null && exporter.turn(now);
        Task task = pollTask();
        switch (task) {
            case WriteTask write -> startWrite(write);
            case DownloadTask fetch -> startDownload(fetch, now);
            case ChunkRequest(var from, var request) -> serveChunk(from, request);
            case ChunkResponse(var from, var response, var payloads) ->
                    storeChunk(from, response, payloads, now);
            case RestoreTask(var chunks) -> queuedRestores.add(chunks);
            case null -> {}
        }
        if (activeRestore == null) {
            activeRestore = queuedRestores.poll();
            nextRestoredChunk = 0;
        }
        pinSnapshotsInUse();
        boolean wrote = activeWrite != null && continueWrite(activeWrite, now);
        boolean downloaded = download != null && continueDownload(download, now);
        downloadProgress = download == null ? DownloadProgress.NONE : download.progress();
        boolean restored = activeRestore != null && continueRestore(activeRestore);
        if (activeWrite == null && download == null && activeRestore == null) {
            scrub(now);
        }
        busy = activeWrite != null || download != null;
        guard.closeReleased();
        publishNewest();
        return task != null || wrote || downloaded || restored || exported;
    }

    @Override
    public long patience(long usualNanos) {
        boolean active =
                download != null
                        || activeRestore != null
                        || (exporter != null && exporter.isPreparing());
        if (active) {
            return Math.min(usualNanos, ACTIVE_POLL_NANOS);
        }
        if (activeWrite != null) {
            long waitNanos = hostWriteRate.waitNanos(clock.now());
            return Math.min(usualNanos, Math.max(ACTIVE_POLL_NANOS, waitNanos));
        }
        long pollNanos = spaceLow ? idle.lowSpacePollNanos() : Long.MAX_VALUE;
        return Math.min(usualNanos, Math.min(pollNanos, idleNanos()));
    }

    /** An older snapshot may have to be deleted once no peer downloads it. */
    private long idleNanos() {
        long now = clock.now();
        boolean served = now - servedAtNanos < 2 * PEER_DOWNLOAD_TIMEOUT_NANOS;
        long scrubNanos = Math.max(nanosUntilScrub(), hostScrubRate.waitNanos(now));
        return served && isDeletionUrgent()
                ? Math.min(SCRUB_INTERVAL_NANOS, scrubNanos)
                : scrubNanos;
    }

    private boolean isDeletionUrgent() {
        return spaceLow || files.hasFullSnapshotBeforeCheckpoint();
    }

    private long scrubIntervalNanos() {
        return scrubbedChunk == 0 ? idle.scrubPauseNanos() : SCRUB_INTERVAL_NANOS;
    }

    /** The turn that scrubs also finds out whether an older snapshot has to be deleted. */
    private long nanosUntilScrub() {
        Manifest newest = files.newest();
        if (newest == null) {
            return Long.MAX_VALUE;
        }
        long elapsedNanos = newest.chunks() == 0 ? 0 : clock.now() - scrubbedAtNanos;
        return Math.max(ACTIVE_POLL_NANOS, scrubIntervalNanos() - elapsedNanos);
    }

    private void publishNewest() {
        Manifest newest = files.newest();
        newestBytes = newest == null ? 0 : newest.bytes();
        newestFullIndex = newest == null || files.isCheckpoint(newest) ? 0 : newest.index();
    }

    /**
     * Frees an old snapshot when space is low or a checkpoint has replaced a full one, unless this
     * member or a peer may be loading it.
     */
    private boolean deleteSuperseded(long now) {
        boolean inUse =
                activeRestore != null
                        || !queuedRestores.isEmpty()
                        || now - servedAtNanos < PEER_DOWNLOAD_TIMEOUT_NANOS;
        return isDeletionUrgent() && !inUse && files.deleteSuperseded() == Outcome.MORE;
    }

    private void startWrite(WriteTask write) {
        boolean isNew = files.isNewer(write.snapshot.lastIncludedIndex(), write.checkpoint);
        if (download != null && download.isSupersededBy(write.snapshot)) {
            cancelDownload();
        }
        if (activeWrite != null || download != null || !isNew) {
            write.image.close();
            countDiscardedWrite(false);
            return;
        }
        Snapshot snapshot = write.snapshot;
        long index = snapshot.lastIncludedIndex();
        long term = snapshot.lastIncludedTerm();
        Outcome begun =
                write.checkpoint
                        ? files.beginCheckpoint(index, term, write.members)
                        : files.begin(index, term, write.members);
        if (begun == Outcome.DONE) {
            activeWrite = new ActiveWrite(snapshot, write.image);
        } else {
            write.image.close();
            countDiscardedWrite(begun == Outcome.NO_SPACE);
        }
    }

    private boolean continueWrite(ActiveWrite write, long now) {
        if (!writeLimiter.refillAndCheck(now) || !hostWriteRate.tryAcquire(now)) {
            return false;
        }
        if (write.fullyRead) {
            // The verification pass is rate-limited like the write.
            writeLimiter.consume(files.chunkBytes());
            hostWriteRate.consume(Math.min(write.bytes, files.chunkBytes()));
            Outcome verified = files.turn();
            switch (verified) {
                case MORE -> {}
                case DONE -> {
                    activeWrite = null;
                    publishNewest();
                    inbox.report(
                            new DriverInbox.SnapshotWritten(write.snapshot.lastIncludedIndex()));
                }
                case NO_SPACE, BAD, FAILED -> {
                    activeWrite = null;
                    countDiscardedWrite(verified == Outcome.NO_SPACE);
                }
            }
            return true;
        }
        Bytes chunk;
        try {
            chunk = write.image.next();
        } catch (SnapshotGuard.FailedException reported) {
            files.abort();
            abortWrite();
            return true;
        }
        Outcome outcome = chunk == null ? files.finish() : files.add(chunk);
        if (chunk != null) {
            writeLimiter.consume(chunk.size());
            hostWriteRate.consumePiece(chunk.size());
            write.bytes += chunk.size();
        }
        if (chunk == null || outcome != Outcome.DONE) {
            write.image.close();
            write.fullyRead = true;
        }
        if (outcome != Outcome.DONE && outcome != Outcome.MORE) {
            activeWrite = null;
            countDiscardedWrite(outcome == Outcome.NO_SPACE);
        }
        return true;
    }

    private void startDownload(DownloadTask fetch, long now) {
        if (download != null && download.isCommitting()) {
            return;
        }
        Snapshot wanted = fetch.snapshot;
        if (files.manifest(wanted.lastIncludedIndex(), wanted.lastIncludedTerm()) != null) {
            inbox.report(new DriverInbox.SnapshotDownloaded(wanted));
            return;
        }
        if (download != null
                && download.scheduler.isFor(
                        wanted.lastIncludedIndex(), wanted.lastIncludedTerm())) {
            download.scheduler.onOffered(fetch.leader);
            return;
        }
        if (download != null && !download.isStuck(now)) {
            return;
        }
        Manifest newest = files.newest();
        if (newest != null && newest.index() >= wanted.lastIncludedIndex()) {
            // This snapshot arrived earlier, when the core could not accept it.
            inbox.report(new DriverInbox.SnapshotDownloaded(toSnapshot(newest)));
            return;
        }
        if (diskFull && now - diskFullAtNanos < DISK_FULL_BACKOFF_NANOS) {
            return;
        }
        abortWrite();
        var scheduler =
                new ChunkScheduler(
                        wanted, fetch.leader, fetch.others, policy.fetchTimeout(), inbox, now);
        cancelDownload();
        if (snapshotImport != null
                && snapshotImport.stage() == SnapshotImport.Stage.UNUSED
                && fetch.importBytesMax > 0
                && newest == null) {
            download = new ImportDownload(files, scheduler, snapshotImport, fetch.importBytesMax);
        } else {
            download = new SnapshotDownload(files, scheduler, exporter != null);
        }
    }

    private void cancelDownload() {
        if (download != null) {
            download.cancel();
            download = null;
        }
    }

    private boolean continueDownload(Download current, long now) {
        // A durable state may be so large that the follower must not fall further behind.
        boolean mayRequest = downloadLimiter.refillAndCheck(now) || exporter != null;
        Download.DownloadState state = current.advance(now, mayRequest);
        switch (state) {
            case BUSY, WAITING -> {}
            case DONE -> {
                download = null;
                diskFull = false;
                if (current instanceof ImportDownload) {
                    inbox.report(new DriverInbox.SnapshotImported(current.scheduler.snapshot));
                }
                inbox.report(new DriverInbox.SnapshotDownloaded(current.scheduler.snapshot));
            }
            case ABORTED -> cancelDownload();
            case DISK_FULL -> {
                cancelDownload();
                diskFull = true;
                diskFullDownloads = diskFullDownloads() + 1;
                diskFullAtNanos = now;
            }
        }
        return state == Download.DownloadState.BUSY;
    }

    private void storeChunk(
            ServerId from, Message.SnapshotChunk response, List<Payload> payloads, long now) {
        if (download != null
                && download.scheduler.isFor(
                        response.lastIncludedIndex(), response.lastIncludedTerm())) {
            download.onResponse(from, response.offset(), payloads);
            downloadLimiter.consume(clock.now() - now);
        }
    }

    /** Responds at once, without a rate limit: the requester bounds the chunks in flight. */
    private void serveChunk(ServerId from, Message.FetchSnapshot request) {
        Bytes found = exporter == null ? null : exporter.find(request);
        if (found == null) {
            servedAtNanos = clock.now();
            found = find(request);
        }
        List<Payload> payloads =
                found == null ? List.of() : List.of(new Payload(Payload.Kind.COMMAND, found));
        inbox.report(
                new DriverInbox.SendRequested(
                        from,
                        new Message.SnapshotChunk(
                                request.lastIncludedTerm(),
                                request.lastIncludedIndex(),
                                request.lastIncludedTerm(),
                                request.offset(),
                                found == null ? Sizes.NONE : Sizes.of(found.size())),
                        payloads));
    }

    private @Nullable Bytes find(Message.FetchSnapshot request) {
        long index = request.lastIncludedIndex();
        long term = request.lastIncludedTerm();
        Manifest manifest = files.manifest(index, term);
        if (manifest == null || files.isCheckpoint(manifest)) {
            return null;
        }
        if (request.offset() == ChunkScheduler.MANIFEST_OFFSET) {
            return manifest.encode();
        }
        int number = (int) (request.offset() / manifest.chunkBytes());
        return readChunk(index, term, number);
    }

    /**
     * Reads a chunk to serve or scrub it, and reports corruption now, because a later restart may
     * have no other snapshot.
     */
    private @Nullable Bytes readChunk(long index, long term, int number) {
        return switch (files.chunk(index, term, number)) {
            case Snapshots.Chunk.Contents(var bytes) -> bytes;
            case Snapshots.Chunk.Damaged(var where) -> {
                corruptSnapshots = corruptSnapshots() + 1;
                inbox.report(new DriverInbox.SnapshotCorrupt(where));
                yield null;
            }
            case Snapshots.Chunk.Gone() -> null;
        };
    }

    /**
     * Verifies one chunk of the newest snapshot, so that corruption is found while it can still be
     * repaired.
     */
    private void scrub(long now) {
        Manifest newest = files.newest();
        if (newest != null
                && newest.chunks() > 0
                && now - scrubbedAtNanos >= scrubIntervalNanos()
                && hostScrubRate.tryAcquire(now)) {
            scrubbedAtNanos = now;
            scrubbedChunk = (scrubbedChunk + 1) % newest.chunks();
            readChunk(newest.index(), newest.term(), scrubbedChunk);
            hostScrubRate.consume(newest.chunkSize(scrubbedChunk));
        }
    }

    public DownloadProgress downloadProgress() {
        return downloadProgress;
    }

    /** The number of snapshots in which a corrupt chunk was found. */
    public long corruptSnapshots() {
        return corruptSnapshots;
    }

    /**
     * Protects the snapshots that are being restored, or wait for it, from deletion, however long
     * that takes.
     */
    private void pinSnapshotsInUse() {
        if (activeRestore != null) {
            files.keep(activeRestore.index());
        }
        for (SnapshotChunkQueue chunks : queuedRestores) {
            files.keep(chunks.index());
        }
    }

    private boolean continueRestore(SnapshotChunkQueue chunks) {
        if (!chunks.hasRoom()) {
            return false;
        }
        long index = chunks.index();
        long term = chunks.snapshot().lastIncludedTerm();
        Manifest manifest = files.manifest(index, term);
        if (chunks.isRestSkipped()
                || (manifest != null && nextRestoredChunk == manifest.chunks())) {
            chunks.end();
            activeRestore = null;
            return true;
        }
        switch (files.chunk(index, term, nextRestoredChunk)) {
            case Snapshots.Chunk.Contents(var bytes) -> {
                nextRestoredChunk++;
                chunks.put(bytes);
            }
            case Snapshots.Chunk.Damaged(var where) -> fail(where);
            case Snapshots.Chunk.Gone() ->
                    fail("the snapshot at index " + index + " no longer exists");
        }
        return true;
    }

    private void fail(String what) {
        activeRestore = null;
        inbox.report(new DriverInbox.FatalError("restoring a snapshot failed: " + what, null));
    }
}
