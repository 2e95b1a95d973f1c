package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.TargetWork;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupFailures.Task;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the leader walks its store, for a full backup or for a hash. One such job runs at a
 * time, beside the uploads of changes. The uploader's thread calls all methods.
 */
final class SnapshotJobs {
    private static final System.Logger LOG = System.getLogger(BackupUploader.class.getName());

    /** Bounds the listing of a new leader, and the work of a restore. */
    private static final int FILES_PER_FULL_MAX = 20_000;

    private static final long BACKOFF_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long HASH_PAUSE_MIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long HASH_PAUSE_MAX_NANOS = TimeUnit.HOURS.toNanos(6);

    /** The pause after a hash, as a multiple of the time that it took. */
    private static final int HASH_PAUSE_FACTOR = 500;

    /** A piece of the snapshot, and the encoder's buffer for the next. */
    private static final long SNAPSHOT_HEAP_BYTES = 2 << 20;

    /** The task is a full backup or a hash. */
    private record Job(
            Task task,
            TimelineWriter writer,
            Moment moment,
            BackupSource.Snapshot snapshot,
            CompletableFuture<Void> done) {}

    private final BackupSource source;
    private final Duration fullInterval;
    private final BackupUploader.Environment environment;
    private final BackupFailures failures;
    private @Nullable Job job;
    private boolean isFullRequested;
    private @Nullable FullBackup knownFull;
    private long knownSinceNanos;
    private long nextFullNanos;
    private long backoffNanos;
    private long hashedIndex;
    private long nextHashNanos;

    /** How long the last hash took. The job's thread writes it. */
    private volatile long hashNanos;

    SnapshotJobs(
            BackupSource source,
            Duration fullInterval,
            BackupUploader.Environment environment,
            BackupFailures failures) {
        this.source = source;
        this.fullInterval = fullInterval;
        this.environment = environment;
        this.failures = failures;
        this.nextFullNanos = this.nextHashNanos = environment.clock().now();
    }

    void requestFull() {
        isFullRequested = true;
    }

    /** Whether the newest moments are unsafe until a full backup is stored. */
    boolean isFullNeeded(TimelineWriter writer) {
        return isFullRequested || !writer.isComplete();
    }

    boolean isFullRunning() {
        return job != null && job.task() == Task.FULL;
    }

    /** Throws only if the changes up to the snapshot cannot be uploaded. */
    void startIfDue(TimelineWriter writer, long appliedIndex) throws IOException {
        if (isFullRunning()) {
            return;
        }
        long now = environment.clock().now();
        FullBackup full = writer.full();
        if (full == null
                || isFullNeeded(writer)
                || writer.filesSinceFull() >= FILES_PER_FULL_MAX
                || (observeAge(full, now).compareTo(fullInterval) >= 0
                        && full.moment().index() < appliedIndex)) {
            if (now - nextFullNanos >= 0) {
                boolean isRetry = failures.isFailing(Task.FULL) || writer.isBroken();
                startFull(writer, environment.jobs());
                // Each reads the whole store, so those that fail or are overtaken back off.
                backoffNanos =
                        isRetry && now - nextFullNanos < BACKOFF_MAX_NANOS
                                ? Math.clamp(2 * backoffNanos, BACKOFF_MIN_NANOS, BACKOFF_MAX_NANOS)
                                : BACKOFF_MIN_NANOS;
                nextFullNanos = now + backoffNanos;
            }
            return;
        }
        failures.onSuccess(Task.FULL); // A write that was reported as failed may have succeeded.
        if (appliedIndex <= Math.max(hashedIndex, full.moment().index())) {
            failures.onSuccess(Task.HASH);
        } else if (job == null && now - nextHashNanos >= 0) {
            start(Task.HASH, writer, environment.jobs());
            nextHashNanos = now + HASH_PAUSE_MIN_NANOS;
        }
    }

    /** Errs on the high side, so that a wrong clock causes a full backup and prevents none. */
    private Duration observeAge(FullBackup full, long now) {
        if (!full.equals(knownFull)) {
            knownFull = full;
            knownSinceNanos = now;
        }
        Duration known = Duration.ofNanos(now - knownSinceNanos);
        Duration stated = Duration.between(full.moment().time(), environment.wallClock().instant());
        return known.compareTo(stated.abs()) > 0 ? known : stated.abs();
    }

    /** Replaces any job by a full backup. */
    void startFull(TimelineWriter writer, Executor executor) throws IOException {
        cancel();
        start(Task.FULL, writer, executor);
    }

    private void start(Task task, TimelineWriter writer, Executor executor) throws IOException {
        BackupSource.Snapshot snapshot;
        try {
            snapshot = source.takeSnapshot();
        } catch (IOException refused) {
            failures.onFailure(task, refused);
            return;
        }
        Moment moment =
                new Moment(snapshot.index(), snapshot.revision(), environment.wallClock().millis());
        try {
            if (task == Task.FULL) {
                writer.beginFull(moment);
            } else {
                writer.uploadUpTo(moment.index());
            }
        } catch (IOException | RuntimeException failed) {
            snapshot.close();
            throw failed;
        }
        Job started = new Job(task, writer, moment, snapshot, new CompletableFuture<>());
        job = started;
        executor.execute(() -> run(started));
    }

    private void run(Job running) {
        Timeline timeline = running.writer().timeline();
        try (BackupSource.Snapshot snapshot = running.snapshot()) {
            if (running.task() == Task.FULL) {
                String path = timeline.prefix() + fullOf(running).path();
                long bytes = snapshot.measure();
                BackupTarget target = timeline.target();
                runCharged(
                        target.writeBufferBytes(bytes),
                        () -> target.write(path, bytes, snapshot::writeTo));
            } else {
                HashFile file = new HashFile(running.moment(), source.incarnation());
                runCharged(0, () -> file.write(timeline, hash(snapshot)));
            }
            running.done().complete(null);
        } catch (IOException | RuntimeException | OutOfMemoryError failure) {
            running.done().completeExceptionally(failure);
        }
    }

    private byte[] hash(BackupSource.Snapshot snapshot) throws IOException {
        long startNanos = environment.clock().now();
        try (snapshot) {
            return snapshot.hash();
        } finally {
            hashNanos = environment.clock().now() - startNanos;
        }
    }

    private void runCharged(long bufferBytes, TargetWork work) throws IOException {
        BackupSource.Charge memory = source.charge(bufferBytes + SNAPSHOT_HEAP_BYTES);
        try {
            work.run();
        } finally {
            memory.release();
        }
    }

    private FullBackup fullOf(Job full) {
        return new FullBackup(full.moment(), source.incarnation());
    }

    /** Takes note of a job that has ended. */
    void finish() {
        Job ended = job;
        if (ended == null || !ended.done().isDone()) {
            return;
        }
        if (ended.done().isCompletedExceptionally()) {
            failures.onFailure(ended.task(), ended.done().handle((_, thrown) -> thrown).join());
            cancel();
            return;
        }
        job = null;
        failures.onSuccess(ended.task());
        if (ended.task() == Task.HASH) {
            hashedIndex = ended.moment().index();
            nextHashNanos =
                    environment.clock().now()
                            + Math.clamp(
                                    HASH_PAUSE_FACTOR * hashNanos,
                                    HASH_PAUSE_MIN_NANOS,
                                    HASH_PAUSE_MAX_NANOS);
            return;
        }
        isFullRequested = false;
        ended.writer().onFullStored(fullOf(ended));
        LOG.log(
                Level.INFO,
                "stored a full backup of " + ended.moment() + " in " + ended.writer().timeline());
    }

    void cancel() {
        Job running = job;
        job = null;
        if (running != null) {
            running.snapshot().close();
            running.writer().onFullFailed();
        }
    }
}
