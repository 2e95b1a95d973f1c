package io.jangada.simtools.backup;

import static io.jangada.sim.internal.check.ViolationError.require;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.restore.TimelineReport.Span;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Clones one member or all of a cluster whose backup is current, runs the original and the clone on
 * one target, and checks BK6 and BK7 of docs/contributing/rules.md.
 */
final class CloneExperiment {
    private static final int ROUNDS = 3;
    private static final int SETTLE_SECONDS_MAX = 400;

    enum Event {
        CLONE_OF_RUNNING,
        CLONE_OF_STOPPED,
        IDLE_ORIGINAL,
        CUT_LINK,
        LATE_FILE
    }

    private final BackupCluster original;
    private final Choice choice;
    private final Consumer<Enum<?>> onEvent;
    private final Timeline shared;
    private final List<Timeline> earlier;
    private final long clonedIndex;
    private final long clonedRevision;

    CloneExperiment(BackupCluster original, BackupOracle oracle, Consumer<Enum<?>> onEvent)
            throws IOException {
        this.original = original;
        this.choice = original.choice;
        this.onEvent = onEvent;
        this.shared = oracle.timelineOf(original.log);
        this.earlier = Timeline.findAll(original.target);
        this.clonedIndex = original.log.lastIndex();
        this.clonedRevision = original.revision();
        // The oracle knows one history at a time.
        original.target.onWrite = file -> oracle.run.trace("stored " + file);
        original.target.onDelete = file -> oracle.run.trace("deleted " + file);
    }

    void run() throws IOException {
        boolean isStopped = choice.happens(0.4);
        boolean hasFaults = choice.happens(0.6);
        boolean isIdle = choice.happens(0.3);
        onEvent.accept(isStopped ? Event.CLONE_OF_STOPPED : Event.CLONE_OF_RUNNING);
        if (isIdle) {
            onEvent.accept(Event.IDLE_ORIGINAL);
        }
        if (isStopped) {
            original.members.forEach(BackupMember::stop);
            original.members.forEach(member -> member.restart(0));
        }
        BackupCluster clone =
                new BackupCluster(
                        original,
                        choice.happens(0.5) ? original.members : List.of(anyMember(original)));
        List<BackupCluster> both =
                choice.happens(0.5) ? List.of(original, clone) : List.of(clone, original);
        long reportsBefore = reports(original);
        for (int round = 0; round < (hasFaults ? ROUNDS : 1); round++) {
            if (hasFaults) {
                disturb(both.get(choice.below(2)));
            }
            for (int seconds = 15 + choice.below(20); seconds > 0; seconds--) {
                for (BackupCluster cluster : both) {
                    step(cluster, cluster.equals(clone) || !isIdle, hasFaults);
                }
            }
            for (BackupCluster cluster : both) {
                if (cluster.link.heal() > 0) {
                    onEvent.accept(Event.LATE_FILE);
                }
            }
        }
        clone.put("clone", "");
        settle(both);
        checkRestores(both);
        List<Timeline> originals = timelinesOf(original);
        require(
                !originals.isEmpty() && !timelinesOf(clone).isEmpty(),
                "BK7",
                "no timeline restores the newest state of the original, or none that of the clone");
        if (!hasFaults) {
            require(
                    isStopped || originals.contains(shared),
                    "BK7",
                    "a clone has taken the timeline of a living cluster");
            require(
                    reports(original) > reportsBefore && reports(clone) > 0,
                    "BK7",
                    "the original or the clone has not reported the other");
        }
    }

    private BackupMember anyMember(BackupCluster cluster) {
        return cluster.members.get(choice.below(cluster.members.size()));
    }

    private static long reports(BackupCluster cluster) {
        return cluster.members.stream().mapToLong(each -> each.uploader.status().failures()).sum();
    }

    private void disturb(BackupCluster cluster) {
        if (choice.happens(0.7)) {
            cluster.link.stallsNextFile = true;
            // A restore prefers the longer of two overlapping files.
            for (int puts = choice.below(30); puts > 0; puts--) {
                put(cluster);
            }
        } else {
            onEvent.accept(Event.CUT_LINK);
            cluster.link.isCut = true;
        }
    }

    private void step(BackupCluster cluster, boolean writes, boolean hasFaults) {
        if (hasFaults && choice.happens(0.05)) {
            BackupMember member = anyMember(cluster);
            if (choice.happens(0.5)) {
                member.kill();
            } else {
                member.stop();
            }
            member.restart(0);
        }
        if (cluster.leader == null ? choice.happens(0.5) : hasFaults && choice.happens(0.03)) {
            cluster.elect(anyMember(cluster));
        }
        if (writes && choice.happens(0.5)) {
            put(cluster);
        }
        cluster.run(1);
    }

    /** Equal revisions in both clusters leave only the commands to tell them apart. */
    private void put(BackupCluster cluster) {
        cluster.put("twin" + choice.below(4), Long.toString(choice.bits()));
    }

    private void settle(List<BackupCluster> both) {
        for (BackupCluster cluster : both) {
            if (cluster.leader == null) {
                cluster.elect(anyMember(cluster));
            }
        }
        for (int second = 0;
                second < 30 || !both.stream().allMatch(CloneExperiment::isSaved);
                second++) {
            require(second < SETTLE_SECONDS_MAX, "BK7", "the original or the clone stays behind");
            both.forEach(cluster -> cluster.run(1));
        }
    }

    private static boolean isSaved(BackupCluster cluster) {
        BackupStatus status = Objects.requireNonNull(cluster.leader).uploader.status();
        return status.newest() != null && status.unsavedEntries() == 0;
    }

    private List<Timeline> timelinesSinceCloning() throws IOException {
        return Timeline.findAll(original.target).stream()
                .filter(timeline -> timeline.equals(shared) || !earlier.contains(timeline))
                .toList();
    }

    private void checkRestores(List<BackupCluster> both) throws IOException {
        for (Timeline timeline : timelinesSinceCloning()) {
            for (Span span : TimelineReport.verify(timeline, original.downloads).spans()) {
                if (span.last().index() <= clonedIndex) {
                    continue;
                }
                checkRestore(timeline, new RestorePoint.EndOf(span), both);
                long first = Math.max(clonedRevision, span.first().revision());
                for (int i = 0; i < 3; i++) {
                    long revision = choice.between(first, span.last().revision() + 1);
                    checkRestore(timeline, new RestorePoint.AtRevision(revision), both);
                }
            }
        }
    }

    private void checkRestore(Timeline timeline, RestorePoint point, List<BackupCluster> both) {
        try {
            RestoredStore restored = original.replay(timeline, point);
            long index = restored.moment().index();
            require(
                    index < clonedIndex
                            || both.stream()
                                    .anyMatch(each ->
                                            each.log.get(index).hash().equals(restored.hash())),
                    "BK6",
                    "%s of %s gives a store that neither cluster had".formatted(point, timeline));
        } catch (IOException refused) {
            throw new ViolationError("BK6", "a listed moment is refused: " + refused.getMessage());
        }
    }

    /** Returns the timelines whose newest moment is the cluster's current state. */
    private List<Timeline> timelinesOf(BackupCluster cluster) throws IOException {
        List<Timeline> found = new ArrayList<>();
        RestorePoint latest = new RestorePoint.Latest();
        for (Timeline timeline : timelinesSinceCloning()) {
            if (!TimelineReport.list(timeline).spans().isEmpty()
                    && cluster.replay(timeline, latest)
                            .hash()
                            .equals(cluster.log.at(latest).hash())) {
                found.add(timeline);
            }
        }
        return found;
    }
}
