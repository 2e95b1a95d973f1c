package io.jangada.simtools.backup;

import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SimRun;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Members that back one {@link CommittedLog} up, on one thread and in steps of a second. */
final class BackupCluster {
    private static final long START_MILLIS = 1_900_000_000_000L;

    final MemoryTarget target;
    final TargetLink link;
    final BackupUploader.Schedule schedule;
    final long spoolBytes;
    final Choice choice;
    final List<BackupMember> members = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    Downloads downloads;
    CommittedLog log = new CommittedLog(0xfeedface12345678L);
    @Nullable BackupMember leader;
    long term;
    long chargedBytes;
    int openSnapshots;

    private final SimRun run;

    /** Starts three members, of which the first leads. */
    BackupCluster(
            SimRun run,
            Path scratchFile,
            MemoryTarget target,
            BackupUploader.Schedule schedule,
            long spoolBytes,
            Choice choice) {
        this.downloads = new Downloads(scratchFile, Runnable::run, line -> {});
        this.run = run;
        this.target = target;
        this.link = new TargetLink(target);
        this.schedule = schedule;
        this.spoolBytes = spoolBytes;
        this.choice = choice;
        while (members.size() < 3) {
            addMember(0);
        }
        elect(members.getFirst());
    }

    /** Starts a cluster without a leader from images of some disks of {@code original}. */
    BackupCluster(BackupCluster original, List<BackupMember> imaged) {
        this.downloads = original.downloads;
        this.target = original.target;
        this.link = new TargetLink(target);
        this.schedule = original.schedule;
        this.spoolBytes = original.spoolBytes;
        this.choice = original.choice;
        this.log = original.log.fork(original.log.clusterId, original.log.lastIndex());
        this.term = original.term;
        // Its time passes only in its own turns.
        this.run = new SimRun(original.run.seed());
        run.runFor(original.nanos());
        imaged.forEach(member -> members.add(new BackupMember(this, member)));
    }

    /** Adds a member whose store begins with the entries up to {@code snapshotIndex}. */
    BackupMember addMember(long snapshotIndex) {
        members.add(new BackupMember(this, snapshotIndex));
        return members.getLast();
    }

    /** The true time. */
    Instant now() {
        return Instant.ofEpochMilli(START_MILLIS).plusNanos(run.now());
    }

    long nanos() {
        return run.now();
    }

    long revision() {
        return log.database.store().revision();
    }

    private void commit(Bytes command) {
        if (leader != null) {
            log.append(command, now());
            members.forEach(BackupMember::catchUp);
        }
    }

    void put(String key, String value) {
        commit(BackupLoad.put(key, value));
    }

    void commitRandom() {
        commit(choice.happens(0.1) ? Bytes.EMPTY : BackupLoad.draw(choice, revision()));
    }

    void elect(BackupMember member) {
        leader = member;
        term++;
        member.isIsolated = false;
        commit(Bytes.EMPTY);
    }

    /** Gives each running member its turns in each second, and runs their jobs. */
    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            tick();
            members.forEach(BackupMember::runJobs);
        }
    }

    /** A second in which no job ends. */
    void tick() {
        skip(Duration.ofSeconds(1));
        members.forEach(BackupMember::doWork);
    }

    void skip(Duration time) {
        run.runFor(time.toNanos());
    }

    RestoredStore replay(Timeline timeline, RestorePoint point) throws IOException {
        return RestoredStore.replay(timeline, point, downloads, warnings::add);
    }
}
