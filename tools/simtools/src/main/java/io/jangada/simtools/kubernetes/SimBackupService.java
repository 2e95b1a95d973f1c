package io.jangada.simtools.kubernetes;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.simtools.backup.BackupOracle;
import io.jangada.simtools.backup.MemoryTarget;
import io.jangada.simtools.backup.RecordedHistory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** The target, settings and oracle that the continuous backups of all pods share. */
final class SimBackupService {
    private static final int CATCH_UP_SECONDS_MAX = 400;

    final MemoryTarget target = new MemoryTarget();
    final BackupOracle oracle;
    final BackupUploader.Schedule schedule;
    final long spoolBytes;

    /** The backup whose turn is running. */
    @Nullable SimPodBackup caller;

    private final SimRelease release;
    private final Choice choice;
    private final Map<Long, RecordedHistory> histories = new TreeMap<>();

    SimBackupService(SimRelease release, Path scratchFile) {
        this.release = release;
        this.choice = release.choice;
        this.schedule =
                new BackupUploader.Schedule(
                        Duration.ofSeconds(choice.happens(0.7) ? 15 : 3600),
                        Duration.ofSeconds(choice.between(10, 60)));
        this.spoolBytes = choice.happens(0.5) ? 1 << 10 : 64 << 10;
        this.oracle =
                new BackupOracle(
                        release.run,
                        scratchFile,
                        target,
                        schedule.retention(),
                        release::trueTime,
                        () -> requireNonNull(caller).history);
    }

    RecordedHistory historyOf(SimVolume volume) {
        return histories.computeIfAbsent(volume.history, id -> new RecordedHistory());
    }

    void disturbTarget() {
        target.heal();
        switch (choice.below(5)) {
            case 0 -> {
                release.count("target fails some calls");
                target.fails = name -> choice.happens(0.2);
            }
            case 1 -> {
                release.count("target lists nothing");
                target.listsNothing = true;
            }
            case 2 -> {
                release.count("target is slow");
                target.fails =
                        name -> {
                            if (choice.happens(0.1)) {
                                requireNonNull(caller)
                                        .block(Duration.ofSeconds(choice.below(8)), () -> false);
                            }
                            return false;
                        };
            }
            default -> {
                release.count("target is down");
                target.fails = name -> true;
            }
        }
    }

    void healTarget() {
        release.trace("target works");
        target.heal();
    }

    /** Requires that the backup of a ready cluster catches up, and that every timeline restores. */
    void check() throws IOException {
        healTarget();
        RecordedHistory history = historyOf(release.members().getFirst().volume);
        long index = history.lastIndex();
        for (int seconds = 0;
                release.members().stream().noneMatch(member -> member.backup.hasSaved(index));
                seconds++) {
            ViolationError.require(
                    seconds < CATCH_UP_SECONDS_MAX,
                    "BK5",
                    "the backup stays behind entry " + index);
            release.runSeconds(1);
        }
        oracle.checkNewestMoment(history, index);
        oracle.checkAllTimelines();
    }
}
