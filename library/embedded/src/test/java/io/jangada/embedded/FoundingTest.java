package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Readiness;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

/** Founders that start on empty directories, over real connections. */
@Tag("long")
class FoundingTest {
    @TempDir Path root;

    private final Logger log = Logger.getLogger("io.jangada.transport");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Handler handler =
            new StreamHandler() {
                @Override
                public void publish(LogRecord record) {
                    lines.add(record.getMessage());
                }
            };
    private TestCluster cluster;

    @BeforeEach
    void create() {
        cluster = new TestCluster(root);
        log.addHandler(handler);
    }

    @AfterEach
    void close() {
        log.removeHandler(handler);
        cluster.close();
    }

    /** Starts three founders with the sum 7. Member 1 has heard from both others. */
    private void startWithData(boolean restored) throws IOException {
        if (restored) {
            Path file = root.resolve("backup");
            RestoreRefusalTest.writeBackup(file, "test", RestoreRefusalTest.sum(0));
            for (long id = 1; id <= 3; id++) {
                cluster.founder(id, 3).restore(file);
            }
        }
        cluster.startFounders(3);
        cluster.add(1, 7);
        Await.until("all hellos", () -> cluster.node(1).node().memberVersions().size() == 3);
        Await.until(
                "the latest version",
                () -> cluster.node(1).status().clusterVersion() == ClusterVersion.LATEST);
    }

    private RaftNodeBuilder<Long> onNewDisk(long id) {
        return cluster.founder(id, 3).directory(root.resolve("new-" + id));
    }

    private void awaitReason(long id, String text) {
        Await.until(text, () -> cluster.node(id).status().readiness().reason().contains(text));
    }

    /** The advice of a member that only waits also speaks of lost data, but of a majority's. */
    private void awaitObjection(long id) {
        awaitReason(id, "member " + id + " has lost its data");
    }

    private long countLines(String text) {
        return lines.stream().filter(line -> line.contains(text)).count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoLostDisksFoundNothingEvenAfterTheSurvivorHasStopped(boolean restored)
            throws IOException {
        startWithData(restored);
        cluster.stop(2);
        cluster.stop(3);
        for (long id = 2; id <= 3; id++) {
            cluster.start(onNewDisk(id));
            awaitObjection(id);
        }

        cluster.stop(1);
        for (long id = 2; id <= 3; id++) {
            cluster.stop(id);
            RaftNode<Long> node = cluster.start(onNewDisk(id));
            assertThat(node.status().readiness().cause()).isEqualTo(Readiness.Cause.REFUSED);
            assertThat(node.status().readiness().reason())
                    .contains("jangada raft readmit", "OfflineTools.forceNewCluster")
                    .doesNotContain("--");
        }
    }

    /** Leaves the directory of a cluster of one, whose id does not follow from its settings. */
    private void recoverAlone(String origin, Path directory) throws IOException {
        if (origin.equals("restored")) {
            Path file = root.resolve("backup");
            RestoreRefusalTest.writeBackup(file, "test", RestoreRefusalTest.sum(0));
            cluster.founder(1, 1).directory(directory).restore(file);
        } else if (origin.equals("forced")) {
            cluster.start(cluster.founder(1, 1).directory(directory));
            cluster.add(1, 0);
            cluster.stop(1);
            OfflineTools.forceNewCluster(directory, OfflineTools.verify(directory).clusterId(), 1);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"restored", "forced"})
    void strayMembersDoNotStopARecoveredCluster(String origin) throws IOException {
        Path directory = root.resolve("recovered");
        recoverAlone(origin, directory);
        startWithData(false);
        cluster.stop(1);
        cluster.start(cluster.founder(1, 1).directory(directory));
        Await.until("a stray call", () -> countLines("TWO HISTORIES") > 0);
        cluster.add(1, 5);
        assertThat(cluster.sum(1)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"founded", "restored", "forced"})
    void soleFounderOfAGrownClusterGivesWayAndItsAdviceWorks(String origin) throws IOException {
        Path directory = root.resolve("first");
        recoverAlone(origin, directory);
        RaftNode<Long> first = cluster.start(cluster.founder(1, 1).directory(directory));
        cluster.add(1, 7);
        Await.until(
                "the latest version",
                () -> first.status().clusterVersion() == ClusterVersion.LATEST);
        for (long id = 2; id <= 3; id++) {
            cluster.start(cluster.joiner(id, 1));
            first.addMember(id, cluster.address(id)).join();
        }
        for (int start = 0; start < 2; start++) {
            cluster.stop(1);
            cluster.start(cluster.founder(1, 1).directory(root.resolve("wiped")));
            awaitReason(1, "has lost its data");
            assertThat(cluster.node(1).propose(Counter.add(1)).join())
                    .isInstanceOf(RaftOutcome.Rejected.class);
        }

        cluster.stop(1);
        RaftNode<Long> joiner =
                cluster.start(cluster.joiner(1, 2).directory(root.resolve("joined")));
        Await.until("the refusal", () -> joiner.status().stopReason().isPresent());
        cluster.stop(1);
        cluster.node(cluster.leader()).readmitMember(1).join();
        cluster.start(cluster.joiner(1, 2).directory(root.resolve("joined")));
        assertThat(cluster.sum(1)).isEqualTo(7);
    }

    @Test
    void memberOfARestoredClusterIsReadmittedWithUnchangedSettings() throws IOException {
        startWithData(true);
        cluster.stop(3);
        cluster.start(onNewDisk(3));
        Await.until("the refusal", () -> cluster.node(1).status().refusedMembers().contains(3L));
        cluster.stop(3);
        cluster.node(1).awaitReady().join();
        cluster.node(1).readmitMember(3).join();
        cluster.start(onNewDisk(3));
        assertThat(cluster.sum(3)).isEqualTo(7);
    }

    @Test
    void mistypedFounderHoldsUpNeitherTheOthersNorTheVersionAndJoinsLate() throws IOException {
        cluster.start(cluster.founder(3, 3).cluster("tset"));
        cluster.start(cluster.founder(1, 3));
        cluster.start(cluster.founder(2, 3));
        cluster.add(1, 7);
        Await.until(
                "the latest version",
                () -> cluster.node(1).status().clusterVersion() == ClusterVersion.LATEST);

        cluster.stop(3);
        cluster.start(cluster.founder(3, 3).cluster("tset"));
        awaitReason(3, "the data of another cluster");
        cluster.stop(3);
        cluster.start(onNewDisk(3));
        assertThat(cluster.sum(3)).isEqualTo(7);
    }

    /** Members 1 and 3 have never met, so neither knows the other with another directory. */
    @Test
    void survivorThatReturnsAfterASecondFoundingIsKeptApartAndAllWarn() throws IOException {
        cluster.start(cluster.founder(1, 3));
        cluster.start(cluster.founder(2, 3));
        cluster.add(1, 7);
        cluster.stop(1);
        cluster.stop(2);
        cluster.start(onNewDisk(2));
        cluster.start(cluster.founder(3, 3));
        cluster.add(3, 100);

        cluster.start(cluster.founder(1, 3));
        Await.until(
                "the refusal", () -> countLines("the two members have data from different") > 0);
        Await.until("the warnings", () -> countLines("TWO HISTORIES") >= 3);
        assertThat(cluster.sum(3)).isEqualTo(100);
        cluster.stop(2);
        cluster.stop(3);
        cluster.start(cluster.founder(2, 3));
        assertThat(cluster.sum(1)).isEqualTo(7);
    }
}
