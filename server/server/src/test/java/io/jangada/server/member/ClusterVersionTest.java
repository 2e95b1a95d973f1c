package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.client.VersionedStatus;
import io.jangada.node.VersionSupport;
import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** {@code --max-cluster-version}, and how a member reports the cluster version. */
final class ClusterVersionTest {
    private static final String HOLD = "--max-cluster-version=4";
    private static final String ID = " \\([0-9a-f]+\\) ";

    @TempDir private Path folder;

    @BeforeEach
    @SuppressWarnings("SystemOut")
    void logToAFile() throws StartupException {
        List<String> outputs = List.of(folder.resolve("log").toString());
        Logging.apply(new LogSettings("info", false, outputs), System.out, System.err);
    }

    @AfterEach
    void reset() {
        Logging.reset();
    }

    @Test
    void newClusterIsAtTheLatestVersionWhenItIsReady() throws Exception {
        try (TestMember member =
                TestMember.launch(folder, FreePorts.free(1), 0, "--election-timeout=2000")) {
            member.awaitReady();
            assertVersions(member, 5, 5);
            awaitLine("the cluster version is 5");
        }
    }

    @Test
    void blamesAnOlderReleaseAndNotAFlagThatItMayLack() {
        assertThat(ClusterVersionLog.cause(new VersionSupport("0.8.0", 1, 4, 4)))
                .isEqualTo("runs release 0.8.0");
    }

    @Test
    void versionRisesWhenTheLastMemberDropsItsHold() throws Exception {
        List<Integer> ports = FreePorts.free(2);
        try (TestMember free = TestMember.launch(folder, ports, 0)) {
            try (TestMember holding = TestMember.launch(folder, ports, 1, HOLD)) {
                free.awaitReady();
                holding.awaitReady();
                awaitLine(
                        "the cluster version stays at 4: m1" + ID + "has --max-cluster-version 4");
                assertVersions(free, 4, 5);
                assertVersions(holding, 4, 4);
            }
            try (TestMember released = TestMember.launch(folder, ports, 1)) {
                released.awaitReady();
                awaitLine("the cluster version rose from 4 to 5; no member can go back .*");
                MetricsScrape.await(free, "jangada_cluster_version", version -> version == 5);
                MetricsScrape.await(released, "jangada_cluster_version", version -> version == 5);
            }
        }
    }

    @Test
    void founderThatNeverStartedDoesNotHoldTheVersion() throws Exception {
        List<Integer> ports = FreePorts.free(3);
        try (TestMember first = TestMember.launch(folder, ports, 0);
                TestMember second = TestMember.launch(folder, ports, 1)) {
            first.awaitReady();
            second.awaitReady();
            awaitLine("the cluster version (is 5|rose from 4 to 5.*)");
            first.awaitReady();
            assertVersions(first, 5, 5);
        }
    }

    @Test
    void holdBelowTheReachedVersionWarnsAndLowersNothing() throws Exception {
        List<Integer> ports = FreePorts.free(1);
        try (TestMember member = TestMember.launch(folder, ports, 0)) {
            member.awaitReady();
            MetricsScrape.await(member, "jangada_cluster_version", version -> version == 5);
        }
        try (TestMember member = TestMember.launch(folder, ports, 0, HOLD)) {
            member.awaitReady();
            awaitLine(
                    "--max-cluster-version 4 has no effect: the cluster version is already 5, .*");
            assertVersions(member, 5, 4);
        }
    }

    @Test
    void limitCanComeFromTheEnvironmentOrTheConfigurationFile() throws Exception {
        Path file = folder.resolve("config.yml");
        Files.writeString(
                file, "data-dir: " + folder.resolve("data") + "\nmax-cluster-version: 4\n");

        assertThat(maxClusterVersion(Map.of())).isEqualTo(5);
        assertThat(maxClusterVersion(Map.of("ETCD_MAX_CLUSTER_VERSION", "4"))).isEqualTo(4);
        assertThat(maxClusterVersion(Map.of(), "--config-file=" + file)).isEqualTo(4);
    }

    @Test
    void rejectsAVersionThatThisReleaseDoesNotHave() {
        for (String version : List.of("0", "6")) {
            assertThatThrownBy(
                            () -> maxClusterVersion(Map.of(), "--max-cluster-version=" + version))
                    .hasMessage("--max-cluster-version must be between 4 and 5, was " + version);
        }
        assertThatThrownBy(() -> maxClusterVersion(Map.of(), "--max-cluster-version=0.4.0"))
                .hasMessageContainingAll("--max-cluster-version", "0.4.0");
    }

    @Test
    void holdOfAnOlderReleaseIsRefusedWithTheStepToTake() {
        for (String version : List.of("1", "2", "3")) {
            assertThatThrownBy(
                            () -> maxClusterVersion(Map.of(), "--max-cluster-version=" + version))
                    .hasMessageContainingAll(
                            "at least 4, was " + version, "remove the hold under 0.8.0 first");
        }
    }

    private int maxClusterVersion(Map<String, String> environment, String... flags)
            throws StartupException {
        List<String> arguments = TestMember.arguments(folder.resolve("data"), 1, flags);
        return ConfigLoader.load(Flags.read(arguments, environment)).maxClusterVersion();
    }

    private static void assertVersions(TestMember member, int cluster, int max) throws Exception {
        try (Client client = member.client().build()) {
            VersionedStatus status =
                    client.versionedStatus("http://127.0.0.1:" + member.address().getPort());
            assertThat(status)
                    .isEqualTo(
                            new VersionedStatus(
                                    status.status(),
                                    ReportedVersions.JANGADA,
                                    cluster,
                                    max,
                                    status.historyId()));
        }
        assertThat(member.body("/version"))
                .contains("\"etcdserver\":\"3.7.0\"", "\"etcdcluster\":\"3.7.0\"");
        assertThat(member.body("/metrics").lines())
                .contains(
                        "etcd_cluster_version{cluster_version=\"3.7\"} 1",
                        "jangada_cluster_version " + cluster,
                        "jangada_max_cluster_version " + max);
    }

    private void awaitLine(String message) throws IOException {
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (true) {
            Logging.flush();
            List<String> lines = Files.readAllLines(folder.resolve("log"));
            if (lines.stream().anyMatch(line -> line.matches("\\S+Z \\w+ +\\w+: " + message))) {
                return;
            }
            assertThat(System.nanoTime() - deadlineNanos)
                    .as("%s in %s", message, lines)
                    .isNegative();
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }
}
