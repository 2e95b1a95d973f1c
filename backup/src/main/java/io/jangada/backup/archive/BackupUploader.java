package io.jangada.backup.archive;

import io.jangada.backup.archive.BackupFailures.Task;
import io.jangada.backup.archive.TimelineSelector.Continuation;
import io.jangada.backup.archive.TimelineWriter.Uploaded;
import io.jangada.node.internal.runtime.Clock;
import io.jangada.node.internal.runtime.Part;
import io.jangada.transport.internal.text.ExceptionMessages;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Decides what a member uploads, and when. The leader uploads its spool every few seconds, and a
 * full backup when one is due. A member without a leader uploads only changes, since it may be the
 * last one to have them. The members share no state but the target: after any failure, the uploader
 * reads there where to continue.
 *
 * <p>A turn may block on the target. {@link SnapshotJobs} and the {@link #upkeep} run beside the
 * turns.
 */
public final class BackupUploader implements Part, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BackupUploader.class.getName());

    static final long UPLOAD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How often the timeline is listed again, which notices deleted files. */
    static final long REVIEW_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int CLOSE_ATTEMPTS = 3;

    /** How long a former leader keeps its position, which spares it a listing if it is stopping. */
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * @param fullInterval the time between full backups of a cluster that changes
     * @param retention how far back every moment stays restorable
     */
    public record Schedule(Duration fullInterval, Duration retention) {}

    /** The clocks, the random numbers and the thread for jobs. */
    public record Environment(
            Clock clock, InstantSource wallClock, IntSupplier random, Executor jobs) {}

    /** What {@link #status} needs of the last turn. */
    private record Progress(
            boolean isUploading,
            @Nullable Moment newest,
            @Nullable FullBackup full,
            long gaps,
            long levelAtNanos) {}

    private final BackupTarget target;
    private final BackupSource source;
    private final ChangeSpool spool;
    private final Environment environment;
    private final BackupFailures failures;
    private final SnapshotJobs jobs;
    private final BackupUpkeep upkeep;
    private final ClockStepDetector clockSteps;

    private boolean uploading;
    private boolean wasLeader;
    private @Nullable TimelineWriter writer;
    private long gaps;
    private long leaderSeenNanos;
    private long nextUploadNanos;
    private long nextReviewNanos;

    /** When the target last had everything that this member had applied. */
    private long levelAtNanos;

    private volatile Progress progress;

    /** The newest moment that the target could restore when this member last knew. */
    private volatile @Nullable Moment saved;

    private volatile boolean isSavedAtClose;

    public BackupUploader(
            BackupTarget target,
            BackupSource source,
            ChangeSpool spool,
            Schedule schedule,
            Environment environment) {
        this.target = target;
        this.source = source;
        this.spool = spool;
        this.failures = new BackupFailures(target, environment.clock());
        this.jobs = new SnapshotJobs(source, schedule.fullInterval(), environment, failures);
        this.upkeep = new BackupUpkeep(schedule, environment, failures);
        this.clockSteps = new ClockStepDetector(environment.clock(), environment.wallClock());
        this.environment = environment;
        long now = environment.clock().now();
        this.leaderSeenNanos = now;
        this.nextReviewNanos = now;
        this.progress = new Progress(false, null, null, 0, now);
    }

    /** The part that deletes and verifies files. It may block, and needs turns of its own. */
    public Part upkeep() {
        return upkeep;
    }

    @Override
    public boolean turn() {
        long now = environment.clock().now();
        observe();
        followRole(now);
        if (isLevel()) {
            levelAtNanos = now;
        }
        publish();
        if (!uploading && now - nextReviewNanos >= 0) {
            nextReviewNanos = now + REVIEW_INTERVAL_NANOS;
            writer = null;
            locateTarget();
        }
        if (!uploading || now - nextUploadNanos < 0) {
            return false;
        }
        boolean more = false;
        try {
            more = upload(now);
            failures.onSuccess(Task.UPLOAD);
        } catch (TimelineWriter.GapException gap) {
            gaps++;
            LOG.log(
                    Level.WARNING,
                    "the continuous backup to %s has a gap, and needs a new full backup: %s"
                            .formatted(target, gap.getMessage()));
            more = true;
        } catch (IOException | RuntimeException failure) {
            failures.onFailure(Task.UPLOAD, failure);
            nextUploadNanos = environment.clock().now() + RETRY_NANOS;
            nextReviewNanos = now;
        }
        publish();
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

    private void observe() {
        spool.lineage().addMembers(source.memberIncarnations());
        clockSteps.observe(spool.coverage().lastIndex());
        jobs.finish();
    }

    private void followRole(long now) {
        boolean isLeader = source.isLeader();
        leaderSeenNanos = source.knowsLeader() ? now : leaderSeenNanos;
        boolean wanted = isLeader || now - leaderSeenNanos >= LEADERLESS_NANOS;
        if (!isLeader) {
            jobs.cancel();
        } else if (!wasLeader) {
            nextReviewNanos = now; // Another leader may have written while this member was cut off.
        }
        wasLeader = isLeader;
        if (wanted != uploading) {
            uploading = wanted;
            writer = wanted ? null : writer;
            failures.clear();
            nextUploadNanos = levelAtNanos = now;
            nextReviewNanos = wanted ? now : now + HANDOVER_NANOS;
        }
    }

    private boolean isLevel() {
        Moment restorable = writer == null ? null : writer.restorable();
        return restorable != null && restorable.index() >= spool.coverage().lastIndex();
    }

    /** Returns whether more is due at once. */
    private boolean upload(long now) throws IOException {
        // A full backup in progress is not in the listing yet, so it postpones the review.
        if (writer == null || (now - nextReviewNanos >= 0 && !jobs.isFullRunning())) {
            review(now, source.isLeader());
        }
        TimelineWriter current = writer;
        if (current == null) {
            nextUploadNanos = now + UPLOAD_INTERVAL_NANOS;
            return false;
        }
        failures.attempt(Task.CLOCK, () -> clockSteps.upload(current.timeline()));
        long applied = spool.coverage().lastIndex();
        if (source.isLeader()) {
            for (var damage = upkeep.takeDamage(); damage != null; damage = upkeep.takeDamage()) {
                replaceDamagedFile(current, damage);
            }
            jobs.startIfDue(current, applied);
        }
        Uploaded uploaded = current.uploadChanges(Long.MAX_VALUE);
        Moment restorable = current.restorable();
        if (restorable != null && restorable.index() >= applied) {
            levelAtNanos = now;
        }
        nextUploadNanos = uploaded == Uploaded.ALL ? now + UPLOAD_INTERVAL_NANOS : now;
        return uploaded == Uploaded.SOME;
    }

    private void replaceDamagedFile(TimelineWriter current, BackupVerifier.Broken damage)
            throws IOException {
        if (!damage.timeline().equals(current.timeline())) {
            return;
        }
        ChangeFile file = damage.file();
        FullBackup full = current.full();
        if (file == null || full == null || file.last().index() > full.moment().index()) {
            jobs.requestFull();
        }
        if (file != null) {
            current.uploadAgain(file);
        }
    }

    private void review(long now, boolean isLeader) throws IOException {
        TimelineWriter previous = writer;
        TimelineSelector.Selected selected =
                new TimelineSelector(target, source, spool, previous).find(isLeader);
        boolean isNew = selected == null && isLeader;
        if (isNew) {
            Timeline timeline = emptyTimeline();
            selected =
                    new TimelineSelector.Selected(
                            TimelineTail.ofNew(timeline), Continuation.NEEDS_FULL);
        }
        nextReviewNanos = now + REVIEW_INTERVAL_NANOS;
        Moment found = selected == null ? null : selected.tail().newest();
        saved = found;
        if (selected == null || selected.continuation() == Continuation.AHEAD) {
            writer = null;
            return;
        }
        writer = new TimelineWriter(selected.tail(), source, spool);
        spool.lineage().choose(selected.tail().timeline(), isNew);
        if (selected.continuation() == Continuation.NEEDS_FULL) {
            jobs.requestFull();
        }
        Moment expected = previous == null ? null : previous.restorable();
        if (previous == null) {
            clockSteps.discardBefore(found == null ? Long.MAX_VALUE : found.index());
        } else if (isLeader
                && expected != null
                && (found == null || found.index() < expected.index())) {
            LOG.log(
                    Level.WARNING,
                    "files that the continuous backup in %s had up to %s are missing or damaged; replacing them"
                            .formatted(target, expected));
        }
    }

    private Timeline emptyTimeline() throws IOException {
        TimelineMark mark = spool.lineage().mark();
        if (mark.isChosenFor(source.clusterId())) {
            // The target does not list it, but a write to it may be in flight.
            return Timeline.inside(target, mark.name());
        }
        String suffix =
                mark.awaitsTimeline()
                        ? mark.name()
                        : Timeline.suffix(environment.random().getAsInt());
        Timeline timeline =
                Timeline.create(
                        target, source.clusterId(), environment.wallClock().instant(), suffix);
        LOG.log(Level.INFO, "the continuous backup starts the timeline " + timeline);
        return timeline;
    }

    private void publish() {
        TimelineWriter current = uploading ? writer : null;
        FullBackup full = current == null ? null : current.full();
        Moment newest = current == null ? null : current.restorable();
        progress = new Progress(uploading, newest, full, gaps, levelAtNanos);
        if (current != null) {
            saved = newest;
        }
        upkeep.follow(
                current == null || full == null || newest == null || !source.isLeader()
                        ? null
                        : new BackupUpkeep.Stored(
                                current.timeline(),
                                full,
                                newest.index(),
                                !jobs.isFullNeeded(current),
                                !clockSteps.hasPending()));
    }

    /** Never waits for the target, so the lag also grows while a turn does. Any thread. */
    public BackupStatus status() {
        Progress last = progress;
        Moment newest = last.newest();
        FullBackup full = last.full();
        long unsaved = spool.coverage().lastIndex() - (newest == null ? 0 : newest.index());
        boolean isBehind = last.isUploading() && (newest == null || unsaved > 0);
        return new BackupStatus(
                target.toString(),
                last.isUploading(),
                Duration.ofNanos(isBehind ? environment.clock().now() - last.levelAtNanos() : 0),
                isBehind ? unsaved : 0,
                newest,
                full == null ? null : full.moment().time(),
                last.isUploading() ? failures.firstError() : null,
                failures.count(),
                last.gaps(),
                upkeep.lastVerified(),
                upkeep.damagedFiles());
    }

    /**
     * Uploads the last changes, whatever the member's role: when a whole cluster stops, leadership
     * passes to members that are stopping too.
     */
    @Override
    public void close() {
        try (target) {
            upkeep.follow(null);
            observe();
            jobs.cancel();
            long applied = spool.coverage().lastIndex();
            for (int attempt = 0; attempt < CLOSE_ATTEMPTS && !isSavedAtClose; attempt++) {
                boolean reviews = attempt > 0 || writer == null || failures.isFailing(Task.UPLOAD);
                failures.attempt(Task.UPLOAD, () -> uploadRest(applied, reviews));
            }
        }
    }

    private void uploadRest(long applied, boolean reviews) throws IOException {
        if (reviews) {
            review(environment.clock().now(), source.isLeader());
        }
        TimelineWriter current = writer;
        if (current != null) {
            try {
                current.uploadUpTo(applied);
            } catch (TimelineWriter.GapException gap) {
                if (!source.isLeader()) {
                    throw gap;
                }
            }
            failures.attempt(Task.CLOCK, () -> clockSteps.upload(current.timeline()));
            if (!current.isComplete() && source.isLeader()) {
                jobs.startFull(current, Runnable::run);
                jobs.finish();
            }
            saved = current.restorable();
        }
        Moment newest = saved;
        isSavedAtClose = newest != null && newest.index() >= applied;
    }

    /** Says what {@link #close} has not uploaded so far; null if nothing is left. Any thread. */
    public @Nullable String describeUnsaved() {
        Moment newest = saved;
        long applied = spool.coverage().lastIndex();
        if (isSavedAtClose || applied <= (newest == null ? 0 : newest.index())) {
            return null;
        }
        String error = failures.firstError();
        return "the continuous backup in %s has unsaved changes, unless another member uploads them: %s%s"
                .formatted(
                        target,
                        newest == null
                                ? "none of the log entries up to "
                                        + applied
                                        + " is known to be saved"
                                : "the "
                                        + (applied - newest.index())
                                        + " log entries after "
                                        + newest,
                        error == null ? "" : "; " + error);
    }
}
