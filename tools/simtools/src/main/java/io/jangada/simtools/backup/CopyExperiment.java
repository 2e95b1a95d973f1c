package io.jangada.simtools.backup;

import static io.jangada.sim.internal.check.ViolationError.require;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.timeline.Discontinuity;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.database.StoreImage;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Replaces a standby's store by copies, while its last changes are not uploaded yet. Its source has
 * the same cluster ID and the same target. Every store that a copy replaces must stay restorable.
 */
final class CopyExperiment {
    private static final int COPIES = 3;
    private static final int SETTLE_SECONDS = 30;

    private final Choice choice;
    private final MemoryTarget target = new MemoryTarget();
    private final BackupCluster source;
    private final BackupCluster standby;

    /** The last store of each of the standby's histories but the current one. */
    private final List<String> endedHashes = new ArrayList<>();

    CopyExperiment(long seed, Choice choice, Path scratchFile) {
        this.choice = choice;
        var schedule = new BackupUploader.Schedule(Duration.ofSeconds(20), Duration.ofSeconds(90));
        source =
                new BackupCluster(new SimRun(seed), scratchFile, target, schedule, 1 << 20, choice);
        standby =
                new BackupCluster(new SimRun(seed), scratchFile, target, schedule, 1 << 20, choice);
    }

    void run() throws IOException {
        source.run(3);
        standby.run(3);
        for (int i = 0; i < COPIES; i++) {
            replaceStore(choice.happens(0.4) ? Discontinuity.SKIP : Discontinuity.OTHER_HISTORY);
        }
        List<String> expected = new ArrayList<>(List.of(hashOf(source)));
        expected.addAll(endedHashes);
        expected.add(hashOf(standby));
        List<String> newest = new ArrayList<>();
        for (Timeline timeline : Timeline.findAll(target)) {
            newest.add(standby.replay(timeline, new RestorePoint.Latest()).hash());
        }
        require(
                newest.equals(expected),
                "BK2",
                "the timelines end with the stores %s, and not %s".formatted(newest, expected));
    }

    private void replaceStore(Discontinuity kind) throws IOException {
        standby.link.isCut = choice.happens(0.5);
        write(standby);
        RecordedHistory.Entry last = standby.log.get(standby.log.lastIndex());
        if (kind == Discontinuity.OTHER_HISTORY && choice.happens(0.3)) {
            // The timeline must end although a gap hides the copy from the uploads.
            install(standby, Discontinuity.SKIP);
        }
        do {
            write(source);
        } while (kind == Discontinuity.SKIP && source.revision() <= standby.revision());
        install(source, kind);
        disturb();
        standby.link.heal();
        for (int second = 0; second < SETTLE_SECONDS; second++) {
            standby.run(1);
            source.run(1);
        }
        if (kind == Discontinuity.OTHER_HISTORY) {
            endedHashes.add(last.hash());
            return;
        }
        Timeline current = Timeline.findAll(target).getLast();
        require(
                TimelineReport.list(current).spans().stream()
                        .anyMatch(span -> span.last().index() == last.moment().index()),
                "BK1",
                "the changes before a copy are lost, up to " + last.moment());
    }

    private void install(BackupCluster original, Discontinuity kind) {
        try (StoreImage copy = original.log.database.snapshot()) {
            standby.log.install(StoreBytes.of(copy), kind, standby.now());
        }
        write(standby);
    }

    private void write(BackupCluster cluster) {
        for (int left = 1 + choice.below(10); left > 0; left--) {
            cluster.put("k" + choice.below(4), "v" + choice.bits());
        }
    }

    /** The leader may fail at any step of leaving the timeline. */
    private void disturb() {
        for (int left = choice.below(8); left > 0; left--) {
            standby.tick();
        }
        if (choice.happens(0.6)) {
            BackupMember leader = Objects.requireNonNull(standby.leader);
            leader.kill();
            leader.restart(choice.below(12));
            standby.elect(standby.members.get(choice.below(standby.members.size())));
        }
    }

    private static String hashOf(BackupCluster cluster) {
        return cluster.log.get(cluster.log.lastIndex()).hash();
    }
}
