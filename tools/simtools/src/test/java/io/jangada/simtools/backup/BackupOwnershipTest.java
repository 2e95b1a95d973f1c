package io.jangada.simtools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.RestorePoint.Latest;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupAge;
import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.backup.archive.upload.BackupUploader.Schedule;
import io.jangada.node.Seed;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.SimRun;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Who may write a timeline, who could continue it, and how current it is. */
final class BackupOwnershipTest {
    @TempDir private Path folder;
    private final MemoryTarget target = new MemoryTarget();
    private BackupCluster original;
    private Timeline timeline;

    @BeforeEach
    void start() throws IOException {
        var schedule = new Schedule(Duration.ofDays(1), Duration.ofDays(7));
        original =
                new BackupCluster(
                        new SimRun(1),
                        folder.resolve("scratch"),
                        target,
                        schedule,
                        1 << 20,
                        KeyedRandom.of(1, "test", 0));
        original.run(3);
        original.put("shared", "");
        original.run(20);
        timeline = Timeline.findAll(target).getFirst();
    }

    private BackupCluster startClone() {
        BackupCluster clone = new BackupCluster(original, original.members);
        clone.elect(clone.members.getFirst());
        return clone;
    }

    private void runWith(BackupCluster clone, int seconds) {
        for (int i = 0; i < seconds; i++) {
            clone.run(1);
            original.run(1);
        }
    }

    private static BackupStatus status(BackupCluster cluster, int member) {
        return cluster.members.get(member).uploader.status();
    }

    private static void assertRestores(BackupCluster cluster, Timeline from) throws IOException {
        assertThat(cluster.replay(from, new Latest()).hash())
                .isEqualTo(cluster.log.at(new Latest()).hash());
    }

    private void assertForked(BackupCluster stays, BackupCluster leaves) throws IOException {
        List<Timeline> timelines = Timeline.findAll(target);
        assertThat(timelines).hasSize(2);
        assertRestores(stays, timeline);
        assertRestores(leaves, timelines.getLast());
    }

    @Test
    void cloneOfAnIdleClusterForksAndBothReportIt() throws IOException {
        BackupCluster clone = startClone();
        clone.put("test", "");
        runWith(clone, 20);

        assertForked(original, clone);
        assertThat(status(original, 0).failures()).isOne();
        assertThat(status(clone, 0).failures()).isOne();
    }

    @Test
    void laterLeadersOfTheOriginalIgnoreTheClonesTimeline() throws IOException {
        BackupCluster clone = startClone();
        clone.put("test", "");
        runWith(clone, 20);
        original.put("live", "");
        original.members.getFirst().kill();

        assertThat(original.members.getLast().stop()).isNull();
        assertForked(original, clone);
    }

    @Test
    void cloneWithoutAQuorumAddsNothing() throws IOException {
        BackupCluster clone = startClone();
        clone.put("test", "");
        clone.members.getFirst().kill();
        runWith(clone, 20);

        assertThat(clone.members.getLast().stop()).contains("may still be alive");
        assertRestores(original, timeline);
    }

    @Test
    void secondCopyOfAStoppedClusterForks() throws IOException {
        original.members.forEach(BackupMember::stop);
        BackupCluster clone = startClone();
        original.members.forEach(member -> member.restart(0));
        original.elect(original.members.getFirst());
        original.put("live", "");
        original.run(1);
        assertRestores(original, timeline);
        clone.put("test", "");
        runWith(clone, 20);

        assertForked(original, clone);
        assertThat(status(original, 0).failures()).isOne();
    }

    @Test
    void fileInFlightKeepsACloneOutOfTheTimeline() throws IOException {
        BackupCluster clone = startClone();
        original.link.stallsNextFile = true;
        original.put("live1", "");
        original.put("live2", "");
        original.run(5);
        clone.put("test1", "");
        clone.put("test2", "");
        runWith(clone, 30);
        assertThat(original.link.heal()).isOne();
        runWith(clone, 10);

        assertForked(original, clone);
    }

    @Test
    void originalThatWasCutOffLeavesTheTimelineToTheClone() throws IOException {
        original.link.isCut = true;
        BackupCluster clone = startClone();
        clone.put("test", "");
        original.put("live", "");
        runWith(clone, 30);
        original.link.heal();
        runWith(clone, 10);

        assertForked(clone, original);
        assertThat(status(clone, 0).failures()).isOne();
    }

    @Test
    void crashOfAllMembersKeepsTheTimelineAndLeavesOneClaim() throws IOException {
        original.members.forEach(BackupMember::kill);
        original.members.forEach(member -> member.restart(0));
        original.elect(original.members.getLast());
        original.put("later", "");
        original.run(25);

        assertRestores(original, timeline);
        assertThat(status(original, 2).failures()).isZero();
        assertThat(target.names("")).filteredOn(name -> name.contains("/writers/")).hasSize(1);
    }

    @Test
    void continuesATimelineWithoutClaimsAtOnce() throws IOException {
        original.members.forEach(BackupMember::kill);
        target.files.keySet().removeIf(name -> name.contains("/writers/"));
        original.members.forEach(member -> member.restart(0));
        original.elect(original.members.getLast());
        original.put("later", "");
        original.run(1);

        assertRestores(original, timeline);
    }

    @Test
    void followersOfASharedTargetReportNothing() {
        original.elect(original.members.getLast());
        original.run(400);

        assertThat(original.members).allMatch(each -> each.uploader.status().failures() == 0);
    }

    private BackupMember giveLastMemberItsOwnTarget(boolean isCopy) {
        MemoryTarget own = new MemoryTarget();
        if (isCopy) {
            own.files.putAll(target.files);
        }
        BackupMember member = original.members.getLast();
        member.kill();
        member.ownTarget = own;
        member.restart(0);
        return member;
    }

    @Test
    void followerSavesOnRequestAsSoonAsItsTargetIsBack() {
        target.refusesReads = true;
        original.run(70);
        assertThat(status(original, 2).error()).isNotNull();
        target.refusesReads = false;

        var request = original.members.get(2).uploader.save();
        original.run(7);

        assertThat(request).isCompleted().isNotCompletedExceptionally();
    }

    @Test
    void followersOwnUploadsDoNotHideThatItsTargetIsACopy() {
        BackupMember follower = giveLastMemberItsOwnTarget(true);
        for (int round = 0; round < 20; round++) {
            original.put("key" + round, "");
            var _ = follower.uploader.save();
            original.run(10);
        }
        assertThat(status(original, 2).error()).contains("the same, shared target");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followerReportsATargetThatIsNotShared(boolean isCopy) {
        BackupMember follower = giveLastMemberItsOwnTarget(isCopy);
        original.run(isCopy ? 200 : 20);
        var request = follower.uploader.save();
        original.run(7);
        assertThat(status(original, 2).error()).contains("the same, shared target");
        assertThat(request).isCompletedExceptionally();
    }

    @Test
    void followerReportsAMissingKeyOrPermissionUntilItEnds() {
        target.refusesReads = true;
        original.run(61);
        assertThat(status(original, 1).error()).contains("another key");
        target.heal();
        target.fails = name -> name.startsWith(".probe/");
        original.run(6);
        assertThat(status(original, 1).error()).contains("the target is down");
        target.heal();
        original.run(6);

        assertThat(status(original, 1).error()).isNull();
    }

    @Test
    void leaderReportsThatItBeginsTheTimelineAgain() {
        original.elect(giveLastMemberItsOwnTarget(false));
        original.run(3);

        assertThat(status(original, 2).failures()).isOne();
        assertThat(status(original, 2).lastFull()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anyMemberSavesOnRequest(int member) throws IOException {
        original.put("first", "");
        original.run(1);
        original.put("second", "");
        var request = original.members.get(member).uploader.save();
        original.run(1);

        assertThat(request).isCompleted();
        assertRestores(original, timeline);
    }

    @Test
    void saveFailsWhileTheStoreIsTooLargeForARestore() {
        original.put("first", "");
        BackupMember member = original.members.getFirst();
        member.uploader.setWakes(member.uploader::doWork, member::runJobs);

        member.storeBytes = Seed.STATE_BYTES_MAX + 1;
        assertThat(member.uploader.save()).isCompletedExceptionally();
        member.storeBytes--;
        assertThat(member.uploader.save()).isCompleted();
    }

    @Test
    void saveNeedsNoTimeToPass() {
        original.put("first", "");
        var uploader = original.members.getFirst().uploader;
        uploader.setWakes(uploader::doWork, original.members.getFirst()::runJobs);

        assertThat(uploader.save()).isCompleted().isNotCompletedExceptionally();
    }

    @Test
    void saveReplacesAnEmptiedTargetAndFailsWithABrokenOne() throws IOException {
        target.files.clear();
        var request = original.members.getFirst().uploader.save();
        original.tick();
        assertThat(request).isNotDone();
        original.run(3);
        assertThat(request).isCompleted();
        assertRestores(original, timeline);

        target.fails = _ -> true;
        request = original.members.getFirst().uploader.save();
        original.run(1);
        assertThat(request.exceptionNow()).hasMessageContaining("the target is down");
    }

    @ParameterizedTest
    @ValueSource(strings = {".db", ".log"})
    void saveReplacesADamagedFileAtTheLeaderAndFailsAtAFollower(String suffix) throws IOException {
        original.put("first", "");
        original.run(10);
        target.damage(target.names(suffix).getLast(), 40);
        original.put("second", "");

        var refused = original.members.getLast().uploader.save();
        original.run(1);
        assertThat(refused.exceptionNow()).hasMessageContaining("run this command at the leader");

        var saved = original.members.getFirst().uploader.save();
        original.run(10);
        assertThat(saved).isCompleted().isNotCompletedExceptionally();
        assertThat(original.replay(timeline, new RestorePoint.Latest()).moment().revision())
                .isEqualTo(original.revision());
    }

    @Test
    void knownDamageCountsAsUnsavedUntilItIsReplaced() {
        target.damage(target.names(".db").getLast(), 40);
        target.onWrite =
                name -> {
                    if (name.endsWith(".db")) {
                        target.files.remove(name);
                        throw new IllegalStateException("no room");
                    }
                };
        var request = original.members.getFirst().uploader.save();
        original.run(10);

        assertThat(request).isCompletedExceptionally();
        assertThat(status(original, 0).newest()).isNull();
        assertThat(status(original, 0).lag()).isPositive();

        target.onWrite = _ -> {};
        original.run(40);
        assertThat(status(original, 0).unsavedEntries()).isZero();
    }

    private Duration age() throws IOException {
        Instant completeAt = new BackupAge(timeline).completeAt(TimelineReport.list(timeline));
        return Duration.between(Objects.requireNonNull(completeAt), original.now());
    }

    @Test
    void backupOfAnIdleClusterStaysYoungAndThatOfADeadOneAges() throws IOException {
        original.run(300);
        assertThat(age()).isLessThanOrEqualTo(Duration.ofSeconds(10));
        original.members.getFirst().kill();
        original.run(100);

        assertThat(age()).isBetween(Duration.ofSeconds(100), Duration.ofSeconds(110));
    }

    @Test
    void claimDoesNotVouchForDeletedFiles() throws IOException {
        original.run(300);
        target.files.remove(target.names(".log").getLast());

        assertThat(age()).isGreaterThan(Duration.ofMinutes(5));
    }
}
