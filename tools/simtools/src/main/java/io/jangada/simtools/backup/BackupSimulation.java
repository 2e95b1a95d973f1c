package io.jangada.simtools.backup;

import static io.jangada.sim.internal.check.ViolationError.require;

import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** One run of the continuous backup under a {@link BackupOperator}, determined by its seed. */
public final class BackupSimulation {
    private static final int PROCEDURES = 5;
    private static final int VERIFY_SECONDS_MAX = 5000;

    private final BackupCluster cluster;
    private final BackupOracle oracle;
    private final BackupOperator operator;
    private final Consumer<Enum<?>> onEvent;

    private BackupSimulation(SimRun run, Path scratchFile) {
        Choice choice = run.choice("backup");
        var schedule =
                new BackupUploader.Schedule(
                        Duration.ofSeconds(choice.happens(0.7) ? 30 : 3600),
                        Duration.ofSeconds(choice.between(20, 120)));
        MemoryTarget target = new MemoryTarget();
        target.refusesUploadListing = choice.happens(0.3);
        cluster =
                new BackupCluster(
                        run,
                        scratchFile,
                        target,
                        schedule,
                        choice.happens(0.5) ? 4 << 10 : 64 << 10,
                        choice);
        oracle =
                new BackupOracle(
                        run,
                        scratchFile,
                        target,
                        schedule.retention(),
                        cluster::now,
                        () -> cluster.log);
        onEvent = event -> run.record(event.name());
        operator = new BackupOperator(cluster, oracle, onEvent);
    }

    public static void play(SimRun run, Path scratchFile) throws IOException {
        new BackupSimulation(run, scratchFile).operate();
        new CopyExperiment(run.seed(), run.choice("copies"), scratchFile).run();
    }

    private void operate() throws IOException {
        for (int i = 0; i < PROCEDURES; i++) {
            operator.runWithAccidents(cluster.choice.happens(0.5) ? 0 : cluster.choice.below(80));
            operator.runProcedure();
        }
        operator.runWithAccidents(30);
        BackupMember leader = operator.settle();
        oracle.checkAllTimelines();
        // The first pass may have begun before the last damage.
        awaitVerification(leader);
        awaitVerification(leader);
        oracle.checkNewestMoment(cluster.log, cluster.log.lastIndex());
        if (cluster.schedule.fullInterval().toMinutes() == 0) {
            checkSchedule();
        }
        new CloneExperiment(cluster, oracle, onEvent).run();
    }

    private void awaitVerification(BackupMember leader) {
        Instant before = leader.uploader.status().lastVerified();
        for (int second = 0; second < VERIFY_SECONDS_MAX; second++) {
            cluster.run(1);
            if (!Objects.equals(before, leader.uploader.status().lastVerified())) {
                return;
            }
        }
        throw new ViolationError("BK5", "the backup is not verified: " + leader.uploader.status());
    }

    /** After a step back of all clocks, a full backup is taken, and replaces the older ones. */
    private void checkSchedule() throws IOException {
        cluster.members.forEach(member -> member.clockErrorMillis -= Duration.ofDays(1).toMillis());
        cluster.put("last", "");
        cluster.run(40);
        cluster.skip(Duration.ofMinutes(5));
        cluster.run(2);
        List<Long> fulls =
                oracle.intactFulls(oracle.timelineOf(cluster.log).name())
                        .map(Moment::index)
                        .distinct()
                        .toList();
        require(
                fulls.equals(List.of(cluster.log.lastIndex())),
                "BK5",
                "at entry " + cluster.log.lastIndex() + " the full backups are " + fulls);
    }
}
