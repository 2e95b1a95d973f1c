package io.jangada.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.backup.archive.BackupUploader.Schedule;
import io.jangada.backup.archive.ModelCluster.Member;
import io.jangada.backup.archive.RestorePoint.AtRevision;
import io.jangada.backup.archive.RestorePoint.AtTime;
import io.jangada.backup.archive.RestorePoint.Latest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** What members upload under faults, and what a replay makes of it. */
final class ContinuousBackupTest {
    private static final Schedule DAILY = new Schedule(Duration.ofDays(1), Duration.ofDays(7));
    private static final long LARGE_SPOOL = 1 << 20;
    private static final long SMALL_SPOOL = 8 << 10;

    @TempDir private Path folder;
    private final MemoryTarget target = new MemoryTarget();
    private final List<ModelCluster> clusters = new ArrayList<>();

    @AfterEach
    void closeSpools() {
        clusters.forEach(ModelCluster::close);
    }

    private ModelCluster start(Schedule schedule, long spoolBytes, long seed) throws IOException {
        Path own = Files.createDirectory(folder.resolve("cluster" + clusters.size()));
        ModelCluster cluster = new ModelCluster(own, target, schedule, spoolBytes, seed);
        clusters.add(cluster);
        cluster.run(3);
        return cluster;
    }

    private ModelCluster start() throws IOException {
        return start(DAILY, LARGE_SPOOL, 1);
    }

    private Timeline onlyTimeline() throws IOException {
        List<Timeline> found = Timeline.findAll(target);
        assertThat(found).hasSize(1);
        return found.getFirst();
    }

    private void assertRestores(ModelCluster cluster, RestorePoint point) throws IOException {
        assertThat(cluster.restore(onlyTimeline(), point))
                .as("%s", point)
                .isEqualTo(cluster.hashAt(point));
    }

    /** Writes one file of changes for each put. */
    private static void putSlowly(ModelCluster cluster, int count) {
        for (int i = 0; i < count; i++) {
            cluster.put("key" + i, "value" + i);
            cluster.run(5);
        }
    }

    private void assertComplete(ModelCluster cluster) throws IOException {
        assertThat(TimelineReport.verify(onlyTimeline(), folder.resolve("scratch")).defects())
                .isEmpty();
        assertRestores(cluster, new Latest());
        for (long revision = 1; revision <= cluster.revision(); revision++) {
            assertRestores(cluster, new AtRevision(revision));
        }
    }

    @Test
    void restoresEveryRevisionAndTimeWithLeasesUsersAndCompactions() throws IOException {
        ModelCluster cluster = start();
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
    void staysWithinFiveSecondsAndWritesNothingWhileIdle() throws IOException {
        ModelCluster cluster = start();
        BackupUploader uploader = cluster.members.getFirst().uploader;
        for (int i = 0; i < 30; i++) {
            cluster.put("key", "value" + i);
            cluster.run(1);
            assertThat(uploader.status().lag()).isLessThanOrEqualTo(Duration.ofSeconds(5));
        }
        cluster.run(5);
        int files = target.files.size();
        cluster.run(1000);

        assertThat(target.files).hasSize(files);
        assertThat(files).isLessThan(10);
        assertThat(uploader.status().lag()).isZero();
        assertThat(cluster.members.getLast().uploader.status().isUploading()).isFalse();
    }

    @Test
    void newLeaderUploadsWhatItsPredecessorDidNot() throws IOException {
        ModelCluster cluster = start();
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
        ModelCluster cluster = start();
        cluster.put("unsent", "");
        cluster.members.get(0).kill();
        cluster.members.get(1).kill();
        cluster.run(4);

        assertComplete(cluster);
    }

    @Test
    void stoppingLeaderUploadsTheLastChanges() throws IOException {
        ModelCluster cluster = start();
        cluster.put("unsent", "");
        cluster.members.getFirst().uploader.close();

        assertComplete(cluster);
    }

    @Test
    void outageAndRestartOfAllMembersLeaveNoGap() throws IOException {
        ModelCluster cluster = start();
        target.fails = _ -> true;
        putSlowly(cluster, 6);
        BackupStatus status = cluster.members.getFirst().uploader.status();
        assertThat(status.error()).contains("the target is down");
        assertThat(status.lag()).isGreaterThanOrEqualTo(Duration.ofSeconds(29));

        cluster.members.forEach(Member::kill);
        cluster.members.forEach(member -> member.restart(2));
        cluster.elect(cluster.members.getLast());
        cluster.run(3);
        target.fails = _ -> false;
        cluster.run(3);

        assertComplete(cluster);
        assertThat(target.names(".db")).hasSize(1);
        assertThat(cluster.members.getLast().uploader.status().error()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "1, true", "1, false"})
    void targetThatListsNothingForAWhileGetsNoGap(int leader, boolean writesFail)
            throws IOException {
        ModelCluster cluster = start();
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
        ModelCluster cluster = start(DAILY, SMALL_SPOOL, 1);
        putSlowly(cluster, 2);
        target.fails = _ -> true;
        for (int i = 0; i < 200; i++) {
            cluster.put("key", "v".repeat(200));
        }
        cluster.run(5);
        try (var files = Files.list(folder.resolve("cluster0/spool0"))) {
            assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                    .isLessThan(SMALL_SPOOL * 5 / 4);
        }
        target.fails = _ -> false;
        cluster.run(6);
        putSlowly(cluster, 1);

        assertRestores(cluster, new Latest());
        assertRestores(cluster, new AtRevision(3));
        assertThatIOException()
                .isThrownBy(() -> cluster.restore(onlyTimeline(), new AtRevision(50)))
                .withMessageContainingAll("are missing", "/full/", "--to-revision 3 ");
        assertThat(TimelineReport.list(onlyTimeline()).defects())
                .singleElement()
                .asString()
                .contains("gap between revision 3 ", "and revision 203 ");
        assertThat(cluster.members.getFirst().uploader.status().gaps()).isEqualTo(1);
    }

    @Test
    void changesContinueWhileAFullBackupIsSlowOrFails() throws IOException {
        ModelCluster cluster =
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
        ModelCluster cluster = start();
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
        ModelCluster cluster = start();
        Member late = cluster.members.getLast();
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
                .isThrownBy(() -> cluster.restore(onlyTimeline(), new AtTime(between)))
                .withMessageContainingAll("catching up", "--to-revision 1 ");
        assertRestores(cluster, new AtTime(afterCatchUp));
        assertComplete(cluster);
    }

    @Test
    void restoresATimeAtWhichAllMembersWereDown() throws IOException {
        ModelCluster cluster = start();
        putSlowly(cluster, 1);
        cluster.members.forEach(Member::kill);
        Instant down = cluster.now().plusSeconds(30);
        cluster.run(60);
        cluster.members.forEach(member -> member.restart(0));
        cluster.elect(cluster.members.getFirst());
        cluster.run(3);
        putSlowly(cluster, 1);

        assertRestores(cluster, new AtTime(down));
    }

    @Test
    void damagedNewestFileGetsAFullBackupInTheSameTimeline() throws IOException {
        ModelCluster cluster = start();
        putSlowly(cluster, 2);
        target.files.put(target.names(".log").getLast(), new byte[9]);
        cluster.elect(cluster.members.getLast());
        putSlowly(cluster, 2);

        assertRestores(cluster, new Latest());
    }

    @Test
    void clustersWithOneIdAndEqualCommandsKeepSeparateTimelines() throws IOException {
        ModelCluster parent = start();
        ModelCluster twin = start(DAILY, LARGE_SPOOL, 2);
        assertThat(Timeline.findAll(target)).hasSize(2);
        for (ModelCluster cluster : List.of(parent, twin)) {
            cluster.put("name", cluster == parent ? "parent" : "twin");
            cluster.run(5);
            putSlowly(cluster, 1);
        }
        for (ModelCluster cluster : List.of(parent, twin)) {
            cluster.elect(cluster.members.getLast());
            putSlowly(cluster, 2);
        }

        List<String> restored = new ArrayList<>();
        for (Timeline timeline : Timeline.findAll(target)) {
            restored.add(parent.restore(timeline, new Latest()));
        }
        assertThat(restored)
                .containsExactlyInAnyOrder(parent.hashAt(new Latest()), twin.hashAt(new Latest()));
    }

    /** The same seed gives the same incarnations, as copies of the disks have. */
    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void rolledBackClusterStartsANewTimeline(int putsBeforeTargetReturns) throws IOException {
        ModelCluster original = start();
        putSlowly(original, 4);
        Timeline first = onlyTimeline();
        target.fails = _ -> true;
        ModelCluster copy = start();
        copy.skip(Duration.ofHours(1));
        for (int i = 0; i < putsBeforeTargetReturns; i++) {
            copy.put("other", "value" + i);
        }
        target.fails = _ -> false;
        copy.run(10);

        List<Timeline> timelines = Timeline.findAll(target);
        assertThat(timelines).hasSize(2).startsWith(first);
        assertThat(copy.restore(first, new Latest())).isEqualTo(original.hashAt(new Latest()));
        assertThat(copy.restore(timelines.getLast(), new Latest()))
                .isEqualTo(copy.hashAt(new Latest()));
    }

    @Test
    void retentionKeepsEveryMomentOfItsPeriodAndLittleMore() throws IOException {
        Duration retention = Duration.ofSeconds(100);
        ModelCluster cluster =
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
                .isThrownBy(() -> cluster.restore(onlyTimeline(), new AtRevision(2)))
                .withMessageContaining("the backup begins with revision");
    }

    @Test
    void idleClusterKeepsItsBackupBeyondTheRetention() throws IOException {
        ModelCluster cluster = start();
        putSlowly(cluster, 2);
        for (int day = 0; day < 20; day++) {
            cluster.skip(Duration.ofDays(1));
            cluster.run(4);
        }

        assertRestores(cluster, new Latest());
        assertThat(target.files).hasSize(1);
    }

    @Test
    void everyDamagedByteAndEveryTruncationIsNamedWithTheLastGoodMoment() throws IOException {
        ModelCluster cluster = start();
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
                    .isThrownBy(() -> cluster.restore(onlyTimeline(), new Latest()))
                    .withMessageContainingAll(name + " is damaged", "--to-revision 2 ");
        }
        assertRestores(cluster, new AtRevision(2));
        TimelineReport report = TimelineReport.verify(onlyTimeline(), folder.resolve("scratch"));
        assertThat(report.defects().getFirst()).contains(name + " is damaged");
        assertThat(report.spans().getLast().last().revision()).isEqualTo(2);
    }

    @Test
    void missingFileIsAGap() throws IOException {
        ModelCluster cluster = start();
        putSlowly(cluster, 3);
        List<String> names = target.names(".log");
        target.files.remove(names.get(1));

        assertThatIOException()
                .isThrownBy(() -> cluster.restore(onlyTimeline(), new Latest()))
                .withMessageContainingAll(names.get(2) + " are missing", "--to-revision 2 ");
        assertRestores(cluster, new AtRevision(2));
        assertThat(cluster.warnings).singleElement().asString().contains("are missing");
        cluster.run(310);
        assertRestores(cluster, new Latest());
    }

    @Test
    void damagedFullBackupIsNamedAndAnOlderOneUsed() throws IOException {
        ModelCluster cluster =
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
                .isThrownBy(() -> cluster.restore(onlyTimeline(), new Latest()))
                .withMessageContaining("every full backup before it is damaged");
    }

    @Test
    void refusesAMomentBeyondTheEnd() throws IOException {
        ModelCluster cluster = start();
        putSlowly(cluster, 2);
        for (RestorePoint point : List.of(new AtRevision(4), new AtTime(cluster.now()))) {
            assertThatIOException()
                    .isThrownBy(() -> cluster.restore(onlyTimeline(), point))
                    .withMessageContainingAll("nothing newer", "--to-revision 3 ");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void randomFaultsNeverGiveAWrongStore(long seed) throws IOException {
        Random random = new Random(seed);
        Schedule schedule = new Schedule(Duration.ofSeconds(60), Duration.ofSeconds(200));
        ModelCluster cluster = start(schedule, seed % 2 == 0 ? SMALL_SPOOL : LARGE_SPOOL, seed);
        for (int second = 0; second < 400; second++) {
            Member member = cluster.members.get(random.nextInt(3));
            for (int i = random.nextInt(4); i > 0 && cluster.leader != null; i--) {
                cluster.commitRandom();
            }
            switch (random.nextInt(25)) {
                case 0 -> member.kill();
                case 1, 2, 3 -> restart(member, random);
                case 4, 5, 6 -> cluster.elect(member.isUp ? member : null);
                case 7 -> target.fails = _ -> random.nextInt(4) == 0;
                case 8 -> target.fails = _ -> true;
                case 9, 10, 11 -> target.fails = _ -> false;
                default -> member.runJobs();
            }
            cluster.tick();
        }
        target.fails = _ -> false;
        cluster.members.forEach(member -> restart(member, random));
        cluster.elect(cluster.members.getFirst());
        cluster.run(60);

        assertRestores(cluster, new Latest());
        for (TimelineReport.Span span :
                TimelineReport.verify(onlyTimeline(), folder.resolve("scratch")).spans()) {
            // At the last revision before a gap, the store may have changed further.
            for (long revision = span.first().revision();
                    revision < span.last().revision();
                    revision += 1 + random.nextInt(8)) {
                assertRestores(cluster, new AtRevision(revision));
            }
        }
        assertThat(cluster.warnings).isEmpty();
    }

    private static void restart(Member member, Random random) {
        if (!member.isUp) {
            if (random.nextInt(4) == 0) {
                member.loseSpool();
            }
            member.restart(random.nextInt(20));
            if (random.nextInt(4) == 0) {
                member.installSnapshot();
            }
        }
    }
}
