package io.jangada.simtools.backup;

import static io.jangada.simtools.backup.BackupViolation.require;

import io.jangada.backup.archive.BackupUploader;
import io.jangada.backup.archive.Moment;
import io.jangada.backup.archive.Timeline;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.chance.KeyedRandom;
import io.jangada.simtools.storage.RowTally;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;

/** One run of the continuous backup under a {@link BackupOperator}, determined by its seed. */
public final class BackupSimulation {
    private static final int PROCEDURES = 3;
    private static final int VERIFY_SECONDS_MAX = 5000;

    /** The logging framework keeps a logger's level only while the logger is referenced. */
    private static final Logger MEMBER_LOG = Logger.getLogger("io.jangada.backup");

    static {
        MEMBER_LOG.setLevel(Level.OFF);
    }

    private final BackupCluster cluster;
    private final BackupOracle oracle;
    private final BackupOperator operator;

    private BackupSimulation(long seed, Path scratchFile, RowTally tally, Consumer<String> trace) {
        Choice choice = KeyedRandom.of(seed, "backup", 0);
        var schedule =
                new BackupUploader.Schedule(
                        Duration.ofSeconds(choice.happens(0.7) ? 30 : 3600),
                        Duration.ofSeconds(choice.between(20, 120)));
        MemoryTarget target = new MemoryTarget();
        target.refusesUploadListing = choice.happens(0.3);
        cluster =
                new BackupCluster(
                        scratchFile,
                        target,
                        schedule,
                        choice.happens(0.5) ? 4 << 10 : 64 << 10,
                        choice);
        oracle = new BackupOracle(cluster, tally);
        Consumer<String> timed =
                line -> trace.accept(cluster.nanos() / 1_000_000_000 + " s: " + line);
        target.onWrite =
                name -> {
                    timed.accept("stored " + name);
                    oracle.onWrite(name);
                };
        target.onDelete =
                name -> {
                    timed.accept("deleted " + name);
                    oracle.onDelete(name);
                };
        operator =
                new BackupOperator(
                        cluster,
                        oracle,
                        event -> {
                            timed.accept(event.name());
                            tally.count(event.name());
                        });
    }

    /** Runs one seed. A violation in the result starts with its rule and the seed. */
    public static RowTally run(long seed, Consumer<String> trace) {
        RowTally tally = new RowTally();
        try {
            Path folder = Files.createTempDirectory("jangada-sim-");
            try {
                new BackupSimulation(seed, folder.resolve("full.db"), tally, trace).play();
            } finally {
                Files.delete(folder);
            }
        } catch (BackupViolation violation) {
            tally.recordViolation(
                    "%s seed %d: %s".formatted(violation.rule, seed, violation.getMessage()));
        } catch (IOException | RuntimeException thrown) {
            tally.recordViolation("I23 seed %d: threw %s".formatted(seed, thrown));
        }
        return tally;
    }

    /** The entry point for mutants, which takes no argument. Returns the first violation. */
    public static @Nullable String run(String argument, long firstSeed, int seeds) {
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            List<String> violations = run(seed, line -> {}).violations();
            if (!violations.isEmpty()) {
                return violations.getFirst();
            }
        }
        return null;
    }

    private void play() throws IOException {
        for (int i = 0; i < PROCEDURES; i++) {
            operator.runWithAccidents(cluster.choice.below(80));
            operator.runProcedure();
        }
        operator.runWithAccidents(30);
        BackupMember leader = operator.settle();
        for (Timeline timeline : Timeline.findAll(cluster.target)) {
            oracle.checkRestores(timeline);
        }
        // The first pass may have begun before the last damage.
        awaitVerification(leader);
        awaitVerification(leader);
        oracle.checkNewestMoment();
        if (cluster.schedule.fullInterval().toMinutes() == 0) {
            checkSchedule();
        }
    }

    private void awaitVerification(BackupMember leader) {
        Instant before = leader.uploader.status().lastVerified();
        for (int second = 0; second < VERIFY_SECONDS_MAX; second++) {
            cluster.run(1);
            if (!Objects.equals(before, leader.uploader.status().lastVerified())) {
                return;
            }
        }
        throw new BackupViolation("BK5", "the backup is not verified: " + leader.uploader.status());
    }

    /** After a step back of all clocks, a full backup is taken, and replaces the older ones. */
    private void checkSchedule() {
        cluster.members.forEach(member -> member.clockErrorMillis -= Duration.ofDays(1).toMillis());
        cluster.put("last", "");
        cluster.run(40);
        cluster.skip(Duration.ofMinutes(5));
        cluster.run(2);
        List<Long> fulls = oracle.intactFulls().map(Moment::index).distinct().toList();
        require(
                fulls.equals(List.of(cluster.log.lastIndex())),
                "BK5",
                "at entry " + cluster.log.lastIndex() + " the full backups are " + fulls);
    }
}
