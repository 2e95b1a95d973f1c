package io.jangada.simtools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.backup.archive.restore.Downloads;
import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.backup.archive.restore.RestorePoint.AtRevision;
import io.jangada.backup.archive.restore.RestorePoint.AtTime;
import io.jangada.backup.archive.restore.RestorePoint.Latest;
import io.jangada.backup.archive.restore.TimelineReport;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.upload.BackupStatus;
import io.jangada.backup.archive.upload.BackupUploader;
import io.jangada.backup.archive.upload.BackupUploader.Schedule;
import io.jangada.database.Commands;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.SimRun;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What members upload under faults, and what a replay makes of it. */
final class ContinuousBackupTest {
    private static final Schedule DAILY = new Schedule(Duration.ofDays(1), Duration.ofDays(7));
    private static final long LARGE_SPOOL = 1 << 20;
    private static final long SMALL_SPOOL = 8 << 10;

    /** How long a leader waits for a writer that it has not seen stop. */
    private static final int CRASH_WAIT_SECONDS = 12;

    @TempDir private Path folder;
    private final MemoryTarget target = new MemoryTarget();

    private BackupCluster start(Schedule schedule, long spoolBytes, long seed) {
        BackupCluster cluster =
                new BackupCluster(
                        new SimRun(seed),
                        folder.resolve("scratch"),
                        target,
                        schedule,
                        spoolBytes,
                        KeyedRandom.of(seed, "test", 0));
        cluster.run(3);
        return cluster;
    }

    private BackupCluster start() {
        return start(DAILY, LARGE_SPOOL, 1);
    }

    private Timeline onlyTimeline() throws IOException {
        List<Timeline> found = Timeline.findAll(target);
        assertThat(found).hasSize(1);
        return found.getFirst();
    }

    private void assertRestores(BackupCluster cluster, RestorePoint point) throws IOException {
        assertThat(cluster.replay(onlyTimeline(), point).hash())
                .as("%s", point)
                .isEqualTo(cluster.log.at(point).hash());
    }

    /** Writes one file of changes for each put. */
    private static void putSlowly(BackupCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.put("key" + i, "value" + i);
            cluster.run(5);
        }
    }

    private void assertComplete(BackupCluster cluster) throws IOException {
        assertThat(TimelineReport.verify(onlyTimeline(), cluster.downloads).defects()).isEmpty();
        assertRestores(cluster, new Latest());
        for (long revision = 1; revision <= cluster.revision(); revision++) {
            assertRestores(cluster, new AtRevision(revision));
        }
    }

    @Test
    void restoresEveryRevisionAndTimeWithLeasesUsersAndCompactions() throws IOException {
        BackupCluster cluster = start();
        List<Instant> times = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            cluster.commitRandom();
            times.add(cluster.now().plusMillis(500));
            cluster.run(1);
        }
        cluster.put("last", "");
        cluster.run(5);

        assertComplete(cluster);
        for (Instant time : times) {
            assertRestores(cluster, new AtTime(time));
        }
        assertThat(cluster.chargedBytes).isZero();
        assertThat(cluster.openSnapshots).isZero();
    }

    @Test
    void staysWithinFiveSecondsAndAddsNoFileWhileIdle() throws IOException {
        BackupCluster cluster = start();
        BackupUploader uploader = cluster.members.getFirst().uploader;
        for (int i = 0; i < 30; i++) {
            cluster.put("key", "value" + i);
            cluster.run(1);
            assertThat(uploader.status().lag()).isLessThanOrEqualTo(Duration.ofSeconds(5));
        }
        cluster.run(60);
        int files = target.files.size();
        cluster.run(1000);

        assertThat(target.files).hasSize(files);
        assertThat(files).isLessThan(13);
        assertThat(uploader.status().lag()).isZero();
        assertThat(cluster.members.getLast().uploader.status().isUploading()).isFalse();
    }

    @Test
    void newLeaderUploadsWhatItsPredecessorDidNot() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        cluster.put("unsent", "");
        cluster.members.getFirst().kill();
        cluster.elect(cluster.members.get(1));
        cluster.run(1);

        assertComplete(cluster);
        assertThat(target.names(".db")).hasSize(1);
    }

    @Test
    void survivorWithoutQuorumUploadsTheLastChanges() throws IOException {
        BackupCluster cluster = start();
        cluster.put("unsent", "");
        cluster.members.get(0).kill();
        cluster.members.get(1).kill();
        cluster.run(4);

        assertComplete(cluster);
    }

    @Test
    void stoppingLeaderUploadsTheLastChanges() throws IOException {
        BackupCluster cluster = start();
        cluster.put("unsent", "");
        cluster.members.getFirst().uploader.close();

        assertComplete(cluster);
    }

    @Test
    void outageAndRestartOfAllMembersLeaveNoGap() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 1);
        target.fails = _ -> true;
        putSlowly(cluster, 6);
        BackupStatus status = cluster.members.getFirst().uploader.status();
        assertThat(status.error()).contains("the target is down");
        assertThat(status.lag()).isGreaterThanOrEqualTo(Duration.ofSeconds(29));

        cluster.members.forEach(BackupMember::kill);
        cluster.members.forEach(member -> member.restart(2));
        cluster.elect(cluster.members.getLast());
        cluster.run(3);
        target.fails = _ -> false;
        cluster.run(3 + CRASH_WAIT_SECONDS);

        assertComplete(cluster);
        assertThat(target.names(".db")).hasSize(1);
        assertThat(cluster.members.getLast().uploader.status().error()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "1, true", "1, false"})
    void targetThatListsNothingForAWhileGetsNoGap(int leader, boolean writesFail)
            throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        target.listsNothing = true;
        target.fails = _ -> writesFail;
        cluster.elect(cluster.members.get(leader));
        putSlowly(cluster, 6);
        BackupStatus during = cluster.members.get(leader).uploader.status();
        target.listsNothing = false;
        target.fails = _ -> false;
        cluster.run(60);

        assertComplete(cluster);
        assertThat(during.error()).isNotNull();
        assertThat(during.gaps()).isZero();
        assertThat(target.names(".db")).hasSize(1);
    }

    @Test
    void longOutageKeepsTheSpoolSmallAndEndsInANamedGap() throws IOException {
        BackupCluster cluster = start(DAILY, SMALL_SPOOL, 1);
        putSlowly(cluster, 2);
        target.fails = _ -> true;
        for (int i = 0; i < 200; i++) {
            cluster.put("key", "v".repeat(200));
        }
        cluster.run(5);
        MemorySpoolDisk disk = cluster.members.getFirst().disk;
        assertThat(disk.list().stream().mapToLong(disk::size).sum())
                .isLessThan(SMALL_SPOOL * 5 / 4);
        target.fails = _ -> false;
        cluster.run(6);
        putSlowly(cluster, 1);

        assertRestores(cluster, new Latest());
        assertRestores(cluster, new AtRevision(3));
        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new AtRevision(50)))
                .withMessageContainingAll("are missing", "/full/", "--to-revision 3 ");
        assertThat(TimelineReport.list(onlyTimeline()).defects())
                .singleElement()
                .asString()
                .contains("gap between revision 3 ", "and revision 203 ");
        assertThat(cluster.members.getFirst().uploader.status().gaps()).isEqualTo(1);
    }

    @Test
    void changesContinueWhileAFullBackupIsSlowOrFails() throws IOException {
        BackupCluster cluster =
                start(new Schedule(Duration.ofSeconds(10), DAILY.retention()), LARGE_SPOOL, 1);
        for (int i = 0; i < 30; i++) {
            cluster.put("key", "value" + i);
            cluster.tick(); // No job runs.
        }
        assertThat(cluster.openSnapshots).isEqualTo(1);
        target.fails = name -> name.endsWith(".db");
        putSlowly(cluster, 4);
        assertThat(cluster.members.getFirst().uploader.status().error())
                .startsWith("a full backup failed");
        target.fails = _ -> false;

        assertThat(target.names(".db")).hasSize(1);
        assertComplete(cluster);
    }

    @Test
    void emptiedTargetGetsANewFullBackup() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        target.files.clear();
        cluster.run(310);
        assertRestores(cluster, new Latest());

        target.files.clear();
        putSlowly(cluster, 2);
        assertRestores(cluster, new Latest());
    }

    @Test
    void refusesATimeAmongChangesThatWereRecordedLate() throws IOException {
        BackupCluster cluster = start();
        BackupMember late = cluster.members.getLast();
        late.kill();
        target.fails = _ -> true;
        cluster.put("key", "before");
        Instant between = cluster.now().plusSeconds(4);
        cluster.run(10);
        cluster.put("key", "after");
        late.restart(0);
        cluster.elect(late);
        Instant afterCatchUp = cluster.now().plusSeconds(4);
        target.fails = _ -> false;
        cluster.run(10);
        putSlowly(cluster, 1);

        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new AtTime(between)))
                .withMessageContainingAll("catching up", "--to-revision 1 ");
        assertRestores(cluster, new AtTime(afterCatchUp));
        assertComplete(cluster);
    }

    @Test
    void refusesATimeThatOnlyAnOverlappedFileContradicts() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 1);
        BackupMember ahead = cluster.members.getLast();
        ahead.kill();
        ahead.clockErrorMillis = Duration.ofDays(1).toMillis();
        ahead.restart(0);
        ahead.catchUp();
        cluster.elect(ahead);
        cluster.run(1 + CRASH_WAIT_SECONDS);
        cluster.put("early", "");
        cluster.skip(Duration.ofSeconds(10));
        AtTime between = new AtTime(cluster.now().minusSeconds(5));
        cluster.put("late", "");
        cluster.members.get(1).stop();
        putSlowly(cluster, 1);

        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), between))
                .withMessageContaining("skipped or repeated");
    }

    @Test
    void listedTimesRestoreIfTheLastChangeSeemsOlderThanTheFullBackup() throws IOException {
        BackupCluster cluster = start();
        cluster.members.getFirst().clockErrorMillis = -2500;
        putSlowly(cluster, 1);

        var span = TimelineReport.list(onlyTimeline()).spans().getFirst();
        assertThat(span.last().time()).isEqualTo(span.first().time());
        assertThat(
                        cluster.replay(onlyTimeline(), new AtTime(span.last().time()))
                                .moment()
                                .revision())
                .isEqualTo(2);
    }

    @Test
    void restoresTheLastPromptTimeBeforeChangesThatWereRecordedLate() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 1);
        AtTime prompt = new AtTime(cluster.now());
        putSlowly(cluster, 1);
        cluster.put("unsent", "");
        cluster.elect(cluster.addMember(0));
        cluster.run(5);

        assertRestores(cluster, prompt);
    }

    @Test
    void timelineOutlivesTwoReplacementsOfAllMembersDuringAnOutage() throws IOException {
        target.fails = _ -> true;
        BackupCluster cluster = start();
        cluster.run(70);
        target.heal();
        cluster.run(3);
        cluster.members.removeFirst().kill(); // No peer has asked for its choice yet.
        target.fails = _ -> true;
        replaceAll(cluster);
        replaceAll(cluster);
        target.heal();
        cluster.run(CRASH_WAIT_SECONDS);
        putSlowly(cluster, 2);

        assertRestores(cluster, new Latest());
    }

    private static void replaceAll(BackupCluster cluster) {
        BackupMember added = cluster.addMember(cluster.log.lastIndex());
        cluster.run(1);
        cluster.members.retainAll(List.of(added));
        cluster.elect(added);
    }

    @Test
    void lineageIsSavedOnceTheDiskHasRoom() throws IOException {
        BackupCluster cluster = start();
        target.fails = _ -> true;
        BackupMember added = cluster.addMember(cluster.log.lastIndex());
        added.disk.isFull = true;
        cluster.run(70);
        added.disk.isFull = false;
        cluster.run(1);
        cluster.members.retainAll(List.of(added));
        added.restart(0);
        cluster.elect(added);
        target.heal();
        cluster.run(CRASH_WAIT_SECONDS);
        putSlowly(cluster, 2);

        assertRestores(cluster, new Latest());
    }

    @Test
    void restoresATimeAtWhichAllMembersWereDown() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 1);
        cluster.members.forEach(BackupMember::kill);
        Instant down = cluster.now().plusSeconds(30);
        cluster.run(60);
        cluster.members.forEach(member -> member.restart(0));
        cluster.elect(cluster.members.getFirst());
        cluster.run(3 + CRASH_WAIT_SECONDS);
        putSlowly(cluster, 1);

        assertRestores(cluster, new AtTime(down));
    }

    @Test
    void damagedNewestFileGetsAFullBackupInTheSameTimeline() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        target.files.put(target.names(".log").getLast(), new byte[9]);
        cluster.elect(cluster.members.getLast());
        putSlowly(cluster, 2);

        assertRestores(cluster, new Latest());
    }

    @Test
    void clustersWithOneIdAndEqualCommandsKeepSeparateTimelines() throws IOException {
        BackupCluster parent = start();
        BackupCluster twin = start(DAILY, LARGE_SPOOL, 2);
        assertThat(Timeline.findAll(target)).hasSize(2);
        for (BackupCluster cluster : List.of(parent, twin)) {
            cluster.put("name", cluster == parent ? "parent" : "twin");
            cluster.run(5);
            putSlowly(cluster, 1);
        }
        for (BackupCluster cluster : List.of(parent, twin)) {
            cluster.elect(cluster.members.getLast());
            putSlowly(cluster, 2);
        }

        List<String> restored = new ArrayList<>();
        for (Timeline timeline : Timeline.findAll(target)) {
            restored.add(parent.replay(timeline, new Latest()).hash());
        }
        assertThat(restored)
                .containsExactlyInAnyOrder(
                        parent.log.at(new Latest()).hash(), twin.log.at(new Latest()).hash());
    }

    /** The same seed gives the same incarnations, as copies of the disks have. */
    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void rolledBackClusterStartsANewTimeline(int putsBeforeTargetReturns) throws IOException {
        BackupCluster original = start();
        putSlowly(original, 4);
        Timeline first = onlyTimeline();
        target.fails = _ -> true;
        BackupCluster copy = start();
        copy.skip(Duration.ofHours(1));
        for (int i = 0; i < putsBeforeTargetReturns; i++) {
            copy.put("other", "value" + i);
        }
        target.fails = _ -> false;
        copy.run(10);

        List<Timeline> timelines = Timeline.findAll(target);
        assertThat(timelines).hasSize(2).startsWith(first);
        assertThat(copy.replay(first, new Latest()).hash())
                .isEqualTo(original.log.at(new Latest()).hash());
        assertThat(copy.replay(timelines.getLast(), new Latest()).hash())
                .isEqualTo(copy.log.at(new Latest()).hash());
    }

    @Test
    void retentionKeepsEveryMomentOfItsPeriodAndLittleMore() throws IOException {
        Duration retention = Duration.ofSeconds(100);
        BackupCluster cluster =
                start(new Schedule(Duration.ofSeconds(40), retention), LARGE_SPOOL, 1);
        for (int i = 0; i < 80; i++) {
            putSlowly(cluster, 1);
            if (i >= 25) {
                assertRestores(cluster, new AtTime(cluster.now().minus(retention)));
            }
        }

        assertThat(target.names(".db")).hasSizeBetween(3, 4);
        assertThat(target.names(".log")).hasSizeLessThan(40);
        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new AtRevision(2)))
                .withMessageContaining("the backup begins with revision");
    }

    @Test
    void idleClusterKeepsItsBackupBeyondTheRetention() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        for (int day = 0; day < 20; day++) {
            cluster.skip(Duration.ofDays(1));
            cluster.run(4);
        }

        assertRestores(cluster, new Latest());
        assertThat(target.names(".db")).hasSize(1);
        assertThat(target.names(".log")).isEmpty();
    }

    @Test
    void everyDamagedByteAndEveryTruncationIsNamedWithTheLastGoodMoment() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 3);
        String name = target.names(".log").get(1);
        byte[] intact = target.read(name).readAllBytes();
        for (int at = 0; at < 2 * intact.length; at++) {
            byte[] damaged = Arrays.copyOf(intact, Math.min(at, intact.length));
            if (at >= intact.length) {
                damaged[at - intact.length] ^= (byte) 0x81;
            }
            target.files.put(name, damaged);

            assertThatIOException()
                    .isThrownBy(() -> cluster.replay(onlyTimeline(), new Latest()))
                    .withMessageContainingAll(name + " is damaged", "--to-revision 2 ");
        }
        assertRestores(cluster, new AtRevision(2));
        TimelineReport report = TimelineReport.verify(onlyTimeline(), cluster.downloads);
        assertThat(report.defects().getFirst()).contains(name + " is damaged");
        assertThat(report.spans().getLast().last().revision()).isEqualTo(2);
    }

    @Test
    void missingFileIsAGap() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 3);
        List<String> names = target.names(".log");
        target.files.remove(names.get(1));

        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new Latest()))
                .withMessageContainingAll(names.get(2) + " are missing", "--to-revision 2 ");
        assertRestores(cluster, new AtRevision(2));
        assertThat(cluster.warnings).singleElement().asString().contains("are missing");
        cluster.run(310);
        assertRestores(cluster, new Latest());
    }

    @Test
    void damagedFullBackupIsNamedAndAnOlderOneUsed() throws IOException {
        BackupCluster cluster =
                start(new Schedule(Duration.ofSeconds(20), DAILY.retention()), LARGE_SPOOL, 1);
        putSlowly(cluster, 6);
        List<String> fulls = target.names(".db");
        assertThat(fulls).hasSize(2);
        target.files.put(fulls.getLast(), new byte[600]);

        assertRestores(cluster, new Latest());
        assertThat(cluster.warnings)
                .singleElement()
                .asString()
                .contains(fulls.getLast() + " is damaged");
        target.files.put(fulls.getFirst(), new byte[0]);
        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new Latest()))
                .withMessageContaining("every full backup before it is damaged");
    }

    @Test
    void refusesAMomentBeyondTheEnd() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        for (RestorePoint point : List.of(new AtRevision(4), new AtTime(cluster.now()))) {
            assertThatIOException()
                    .isThrownBy(() -> cluster.replay(onlyTimeline(), point))
                    .withMessageContainingAll("nothing newer", "--to-revision 3 ");
        }
    }

    @Test
    void leaderThatStopsBeforeItsFirstFullBackupWritesIt() throws IOException {
        target.fails = _ -> true;
        BackupCluster cluster = start();
        cluster.put("key", "");
        target.heal();

        assertThat(cluster.members.getFirst().stop()).isNull();
        assertRestores(cluster, new Latest());
    }

    @Test
    void stoppingFollowerUploadsWhatAKilledLeaderDidNot() throws IOException {
        BackupCluster cluster = start();
        cluster.put("unsent", "");
        cluster.members.getFirst().kill();

        assertThat(cluster.members.getLast().stop()).isNull();
        assertComplete(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {-20, 20, 3600})
    void refusesOnlyTheTimesThatALastingStepHasSkippedOrRepeated(int seconds) throws IOException {
        BackupCluster cluster = start();
        Instant early = cluster.now().plusSeconds(7);
        putSlowly(cluster, 3);
        cluster.run(30);
        AtTime unclear = new AtTime(cluster.now().plusSeconds(seconds / 2));
        cluster.members.getFirst().clockErrorMillis = seconds * 1000L;
        putSlowly(cluster, 8);

        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), unclear))
                .withMessageContainingAll("skipped or repeated", "--to-revision");
        assertThat(TimelineReport.list(onlyTimeline()).clockWarning()).isNotNull();
        assertRestores(cluster, new AtTime(early));
        assertComplete(cluster);
    }

    @Test
    void stepThatLooksLikeTheScheduleExpiresNothing() throws IOException {
        BackupCluster cluster =
                start(new Schedule(Duration.ofHours(1), Duration.ofHours(1)), LARGE_SPOOL, 1);
        for (int i = 0; i < 3; i++) {
            cluster.members.getFirst().clockErrorMillis += Duration.ofHours(1).toMillis();
            putSlowly(cluster, 2);
        }

        assertThat(target.names(".db")).hasSize(4);
        assertComplete(cluster);
    }

    @Test
    void refusesAStoreThatDiffersFromTheRecordedHash() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        assertThat(cluster.replay(onlyTimeline(), new Latest()).matchedHashes()).isOne();
        // The leader's store changes without an entry, and without a new revision.
        cluster.log.database.applyWithoutResult(
                cluster.log.lastIndex(), Commands.encode(new AuthCommand.AddRole("stray")));
        putSlowly(cluster, 14);

        assertThatIOException()
                .isThrownBy(() -> cluster.replay(onlyTimeline(), new Latest()))
                .withMessageContainingAll("differs", target.names(".hash").getLast());
        assertRestores(cluster, new AtRevision(3));
    }

    @Test
    void damagedHashIsReportedAndPreventsNoRestore() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 2);
        target.damage(target.names(".hash").getLast(), 3);

        assertRestores(cluster, new Latest());
        assertThat(TimelineReport.verify(onlyTimeline(), cluster.downloads).defects())
                .hasSize(1)
                .isEqualTo(cluster.warnings);
    }

    @ParameterizedTest
    @CsvSource({".db, 0, 0", ".db, 3, 0", ".log, 3, 0", ".log, 3, 1"})
    void leaderReplacesADamagedFile(String kind, int puts, int leader) throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, puts);
        if (leader > 0) {
            cluster.elect(cluster.members.get(leader));
        }
        Instant damagedAt = cluster.now();
        target.damage(target.names(kind).getFirst(), 520);
        cluster.run(200);

        BackupStatus status = cluster.members.get(leader).uploader.status();
        assertThat(status.damagedFiles()).isOne();
        assertThat(status.lastVerified()).isAfter(damagedAt);
        assertThat(status.error()).isNull();
        assertThat(target.names(".db")).hasSize(2);
        assertRestores(cluster, new Latest());
        if (kind.equals(".log")) {
            assertRestores(cluster, new AtRevision(3));
        }
    }

    /** A new leader that cannot compare the newest file takes a full backup before it reads. */
    @Test
    void leaderReplacesADamagedFileThatAFullBackupHasFollowed() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 3);
        target.damage(target.names(".log").getLast(), 40);
        BackupMember leader = cluster.members.getLast();
        cluster.elect(leader);
        putSlowly(cluster, 6);

        assertThat(leader.uploader.status().damagedFiles()).isOne();
        assertThat(leader.uploader.status().error()).isNull();
        assertThat(target.names(".db")).hasSize(2);
        for (long revision = 1; revision <= cluster.revision(); revision++) {
            assertRestores(cluster, new AtRevision(revision));
        }
    }

    @Test
    void memberWithTheWrongKeyChangesNothing() {
        BackupCluster cluster = start();
        List<String> before = target.names("");
        target.refusesReads = true;
        cluster.elect(cluster.members.getLast());
        cluster.skip(Duration.ofDays(30));
        putSlowly(cluster, 3);

        assertThat(target.names("")).isEqualTo(before);
        assertThat(cluster.members.getLast().uploader.status().error()).contains("another key");
    }

    @Test
    void leaderReadsALargeBackupBackInSteps() {
        target.fails = _ -> true;
        BackupCluster cluster = start();
        cluster.put("large", "v".repeat(5 << 20));
        target.heal();
        for (int second = 0; second < 10; second++) {
            target.bytesRead = 0;
            cluster.run(1);
            assertThat(target.bytesRead).isLessThan(4200 << 10);
        }

        assertThat(cluster.members.getFirst().uploader.status().lastVerified()).isNotNull();
    }

    @Test
    void restoreFetchesSixteenFilesAheadAndStreamsALargeOne() throws IOException {
        BackupCluster cluster = start();
        putSlowly(cluster, 30);
        cluster.put("large", "v".repeat(600 << 10));
        cluster.run(5);
        List<String> events = new ArrayList<>();
        cluster.downloads =
                new Downloads(
                        folder.resolve("scratch"),
                        fetch -> {
                            events.add("fetch");
                            fetch.run();
                        },
                        line -> events.add(line.get()));

        assertRestores(cluster, new Latest());
        assertThat(events.stream().takeWhile(event -> !event.contains("reading the changes")))
                .filteredOn("fetch"::equals)
                .hasSize(16);
    }
}
