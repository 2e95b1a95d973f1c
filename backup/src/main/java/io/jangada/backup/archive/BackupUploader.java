package io.jangada.backup.archive;

import io.jangada.node.Clock;
import io.jangada.node.Part;
import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Decides what a member uploads, and when. The leader uploads its spool every few seconds, and a
 * full backup when one is due. A member without a leader uploads only changes, since it may be the
 * last one to have them. The members share no state but the target: after any failure, the uploader
 * reads there where to continue.
 *
 * <p>A turn may block on the target. Full backups and retention run beside the turns, one job at a
 * time.
 */
public final class BackupUploader implements Part, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BackupUploader.class.getName());

    static final long UPLOAD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How often the timeline is listed again, which notices deleted files, and expired ones. */
    static final long REVIEW_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Bounds the listing of a new leader, and the work of a restore. */
    static final int FILES_PER_FULL_MAX = 20_000;

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long FULL_BACKOFF_MAX_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A piece of the snapshot, and the encoder's buffer for the next. */
    private static final long SNAPSHOT_HEAP_BYTES = 2 << 20;

    /**
     * @param fullInterval the time between full backups of a cluster that changes
     * @param retention how far back every moment stays restorable
     */
    public record Schedule(Duration fullInterval, Duration retention) {}

    /** The clocks, the random numbers and the thread for jobs. */
    public record Environment(
            Clock clock, InstantSource wallClock, IntSupplier random, Executor jobs) {}

    private interface Work {
        void run() throws IOException;
    }

    /** A full backup with its snapshot, or else a run of retention. */
    private record Job(CompletableFuture<Void> done, @Nullable FullBackup full, Runnable cancel) {}

    /** What {@link #status} needs of the last turn. */
    private record Progress(BackupStatus status, long levelAtNanos) {}

    private final BackupTarget target;
    private final BackupSource source;
    private final ChangeSpool spool;
    private final Schedule schedule;
    private final Environment environment;

    private boolean uploading;
    private @Nullable TimelineWriter writer;
    private @Nullable Job job;
    private @Nullable String uploadError;
    private @Nullable String fullError;
    private @Nullable String retentionError;
    private long failures;
    private long gaps;
    private long loggedNanos;
    private long leaderSeenNanos;
    private long nextUploadNanos;
    private long nextReviewNanos;
    private long nextFullNanos;
    private long fullBackoffNanos;
    private boolean isRetentionDue;

    /** When the target last had everything that this member had applied. */
    private long levelAtNanos;

    private volatile Progress progress;

    public BackupUploader(
            BackupTarget target,
            BackupSource source,
            ChangeSpool spool,
            Schedule schedule,
            Environment environment) {
        this.target = target;
        this.source = source;
        this.spool = spool;
        this.schedule = schedule;
        this.environment = environment;
        long now = environment.clock().now();
        this.leaderSeenNanos = now;
        this.nextFullNanos = now;
        this.nextReviewNanos = now;
        this.progress = captureProgress();
    }

    @Override
    public boolean turn() {
        long now = environment.clock().now();
        followRole(now);
        finishJob();
        if (isLevel()) {
            levelAtNanos = now;
        }
        progress = captureProgress();
        if (!uploading && now - nextReviewNanos >= 0) {
            nextReviewNanos = now + REVIEW_INTERVAL_NANOS;
            locateTarget();
        }
        if (!uploading || now - nextUploadNanos < 0) {
            return false;
        }
        boolean more = false;
        try {
            more = upload(now);
            uploadError = report(uploadError, null);
        } catch (TimelineWriter.GapException gap) {
            gaps++;
            LOG.log(
                    Level.WARNING,
                    "the continuous backup to %s has a gap, and needs a new full backup: %s"
                            .formatted(target, gap.getMessage()));
            more = true;
        } catch (IOException | RuntimeException failure) {
            uploadError =
                    report(uploadError, "uploading failed: " + ExceptionMessages.describe(failure));
            nextUploadNanos = environment.clock().now() + RETRY_NANOS;
            nextReviewNanos = now;
        }
        progress = captureProgress();
        return more;
    }

    @Override
    public long patience(long usual) {
        return Math.min(usual, POLL_NANOS);
    }

    private void locateTarget() {
        try {
            target.locate();
        } catch (IOException unavailable) {
            LOG.log(
                    Level.WARNING,
                    "this member could not upload to "
                            + target
                            + ": "
                            + ExceptionMessages.describe(unavailable));
        }
    }

    private void followRole(long now) {
        boolean isLeader = source.isLeader();
        leaderSeenNanos = source.knowsLeader() ? now : leaderSeenNanos;
        boolean wanted = isLeader || now - leaderSeenNanos >= LEADERLESS_NANOS;
        if (!isLeader && job != null) {
            job.cancel().run();
            if (writer != null) {
                writer.onFullFailed();
            }
            job = null;
        }
        if (wanted != uploading) {
            uploading = wanted;
            writer = null;
            uploadError = fullError = retentionError = null;
            nextUploadNanos = nextReviewNanos = levelAtNanos = now;
        }
    }

    private boolean isLevel() {
        Moment restorable = writer == null ? null : writer.restorable();
        return restorable != null && restorable.index() >= spool.coverage().lastIndex();
    }

    /** Returns whether more is due at once. */
    private boolean upload(long now) throws IOException {
        // A full backup in progress is not in the listing yet, so it postpones the review.
        boolean isFullRunning = job != null && job.full() != null;
        if (writer == null || (now - nextReviewNanos >= 0 && !isFullRunning)) {
            review(now);
        }
        TimelineWriter current = writer;
        if (current == null) {
            nextUploadNanos = now + UPLOAD_INTERVAL_NANOS;
            return false;
        }
        if (source.isLeader() && job == null) {
            startJob(current, now);
        }
        long applied = spool.coverage().lastIndex();
        long bytes = current.uploadChanges(Long.MAX_VALUE);
        Moment restorable = current.restorable();
        if (restorable != null && restorable.index() >= applied) {
            levelAtNanos = now;
        }
        boolean more = bytes >= TimelineWriter.FILE_BYTES_MAX;
        nextUploadNanos = bytes == 0 || more ? now : now + UPLOAD_INTERVAL_NANOS;
        return more;
    }

    private void review(long now) throws IOException {
        boolean isLeader = source.isLeader();
        TimelineSelector.Tail tail = new TimelineSelector(target, source, spool).find(isLeader);
        if (tail == null && isLeader) {
            Instant created = environment.wallClock().instant();
            int random = environment.random().getAsInt();
            Timeline timeline = Timeline.create(target, source.clusterId(), created, random);
            tail = new TimelineSelector.Tail(timeline, null, null, 0);
        }
        Moment expected = writer == null ? null : writer.restorable();
        writer = tail == null ? null : new TimelineWriter(tail, source, spool);
        Moment found = tail == null ? null : tail.newest();
        if (isLeader && expected != null && (found == null || found.index() < expected.index())) {
            LOG.log(
                    Level.WARNING,
                    "files that the continuous backup in %s had up to %s are missing or damaged; replacing them"
                            .formatted(target, expected));
        }
        nextReviewNanos = now + REVIEW_INTERVAL_NANOS;
        isRetentionDue = true;
    }

    private void startJob(TimelineWriter current, long now) throws IOException {
        // Retention comes first, since it may make the room that a full backup lacks.
        if (isRetentionDue && current.full() != null) {
            isRetentionDue = false;
            Instant cutoff = environment.wallClock().instant().minus(schedule.retention());
            job =
                    new Job(
                            submit(() -> Retention.apply(current.timeline(), cutoff)),
                            null,
                            () -> {});
        } else if (isFullDue(current) && now - nextFullNanos >= 0) {
            startFull(current, now);
        }
    }

    private boolean isFullDue(TimelineWriter current) {
        FullBackup full = current.full();
        if (full == null || current.isBroken() || current.filesSinceFull() >= FILES_PER_FULL_MAX) {
            return true;
        }
        Duration age = Duration.between(full.moment().time(), environment.wallClock().instant());
        return age.compareTo(schedule.fullInterval()) >= 0
                && full.moment().index() < spool.coverage().lastIndex();
    }

    private void startFull(TimelineWriter current, long now) throws IOException {
        boolean isRetry = fullError != null || current.isBroken();
        BackupSource.Snapshot snapshot = source.takeSnapshot();
        try {
            long millis = environment.wallClock().millis();
            Moment moment = new Moment(snapshot.index(), snapshot.revision(), millis);
            current.beginFull(moment);
            FullBackup full = new FullBackup(moment, source.incarnation());
            String path = current.timeline().prefix() + full.path();
            job = new Job(submit(() -> writeFull(path, snapshot)), full, snapshot::close);
        } catch (IOException | RuntimeException failed) {
            snapshot.close();
            throw failed;
        }
        // Each full backup reads the whole store, so those that fail or are overtaken back off.
        fullBackoffNanos =
                isRetry && now - nextFullNanos < FULL_BACKOFF_MAX_NANOS
                        ? Math.clamp(2 * fullBackoffNanos, POLL_NANOS, FULL_BACKOFF_MAX_NANOS)
                        : POLL_NANOS;
        nextFullNanos = now + fullBackoffNanos;
    }

    private void writeFull(String path, BackupSource.Snapshot snapshot) throws IOException {
        try (snapshot) {
            long bytes = snapshot.measure();
            BackupSource.Charge memory =
                    source.charge(target.writeBufferBytes(bytes) + SNAPSHOT_HEAP_BYTES);
            try {
                target.write(path, bytes, snapshot::writeTo);
            } finally {
                memory.release();
            }
        }
    }

    private CompletableFuture<Void> submit(Work work) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        environment
                .jobs()
                .execute(() -> {
                    try {
                        work.run();
                        done.complete(null);
                    } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                        done.completeExceptionally(failure);
                    }
                });
        return done;
    }

    private void finishJob() {
        Job ended = job;
        if (ended == null || !ended.done().isDone() || writer == null) {
            return;
        }
        job = null;
        String cause =
                ended.done().isCompletedExceptionally()
                        ? ExceptionMessages.describe(ended.done().exceptionNow())
                        : null;
        FullBackup full = ended.full();
        if (full == null) {
            retentionError =
                    report(
                            retentionError,
                            cause == null ? null : "deleting expired files failed: " + cause);
            return;
        }
        fullError = report(fullError, cause == null ? null : "a full backup failed: " + cause);
        if (cause != null) {
            writer.onFullFailed();
            return;
        }
        writer.onFullStored(full);
        isRetentionDue = true;
        LOG.log(
                Level.INFO,
                "stored a full backup of " + full.moment() + " in " + writer.timeline());
    }

    /** Logs a series of failures once a minute and at its end, and returns {@code error}. */
    private @Nullable String report(@Nullable String previous, @Nullable String error) {
        if (error != null) {
            failures++;
        }
        long now = environment.clock().now();
        if (error != null && (previous == null || now - loggedNanos >= LOG_INTERVAL_NANOS)) {
            loggedNanos = now;
            LOG.log(Level.WARNING, "continuous backup to " + target + ": " + error + "; retrying");
        } else if (previous != null && error == null) {
            LOG.log(Level.INFO, "continuous backup to " + target + " works again");
        }
        return error;
    }

    private Progress captureProgress() {
        FullBackup full = writer == null ? null : writer.full();
        String error =
                uploadError != null ? uploadError : fullError != null ? fullError : retentionError;
        return new Progress(
                new BackupStatus(
                        target.toString(),
                        uploading,
                        Duration.ZERO,
                        0,
                        writer == null ? null : writer.restorable(),
                        full == null ? null : full.moment().time(),
                        error,
                        failures,
                        gaps),
                levelAtNanos);
    }

    /** Never blocks, so the lag also grows while a turn waits for the target. Any thread. */
    public BackupStatus status() {
        Progress last = progress;
        BackupStatus known = last.status();
        Moment newest = known.newest();
        long unsaved = spool.coverage().lastIndex() - (newest == null ? 0 : newest.index());
        if (!known.isUploading() || (newest != null && unsaved <= 0)) {
            return known;
        }
        return new BackupStatus(
                known.target(),
                true,
                Duration.ofNanos(environment.clock().now() - last.levelAtNanos()),
                unsaved,
                newest,
                known.lastFull(),
                known.error(),
                known.failures(),
                known.gaps());
    }

    /** Uploads the last changes, so that a cluster that is stopped has a complete backup. */
    @Override
    public void close() {
        finishJob();
        if (job != null) {
            job.cancel().run();
        }
        long applied = spool.coverage().lastIndex();
        try {
            while (writer != null && uploadError == null && writer.uploadChanges(applied) > 0) {}
        } catch (IOException failure) {
            report(
                    null,
                    "uploading the last changes failed: " + ExceptionMessages.describe(failure));
        } finally {
            target.close();
        }
    }
}
