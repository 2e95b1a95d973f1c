package io.jangada.e2e.upgrade;

import static io.jangada.e2e.support.PreviousRelease.V0_8_0;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.VersionedStatus;
import io.jangada.e2e.membership.JoiningMember;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.PreviousRelease;
import io.jangada.e2e.support.TestProcess;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.ThrowingConsumer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Upgrades three members of the real previous release one at a time, under load. One goes back. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("long")
final class RollingUpgradeIT {

    /** Members take a snapshot after about fifty writes, and keep no log before it. */
    private final EndToEndCluster cluster =
            EndToEndCluster.of("--snapshot-bytes=8192", "--snapshot-catchup-entries=0");

    private final List<String> server = JangadaCommand.server();

    private final Client client = cluster.client().withTimeout(Await.TIMEOUT);

    @Test
    void upgradesFrom080AndGoesBack() throws Throwable {
        upgradeAndGoBack(V0_8_0);
    }

    private void upgradeAndGoBack(PreviousRelease previous) throws Throwable {
        runUnderLoad(
                previous,
                workload -> {
                    awaitClusterVersion(4);
                    joinByImportAndLeave(workload);
                    mixReleases(previous, workload);
                    stop(2);
                    startNew(2, "--max-cluster-version=4");
                    goBackTo(previous, workload);
                    stop(1);
                    startNew(1);
                    assertClusterVersion(4);
                    stop(2);
                    startNew(2);
                    awaitClusterVersion(5);
                    assertRefusesTheRaisedDirectory(previous);
                    workload.sendOtherCommands(1);
                    workload.assertSameHashes();
                });
    }

    /** Only a member with an empty log imports a snapshot, so no upgraded member does. */
    private void joinByImportAndLeave(UpgradeWorkload workload) {
        workload.sendOtherCommands(0);
        long index = status(cluster.awaitLeader()).status().raftIndex();
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            awaitLogCompactedBeyond(member, index);
        }
        try (JoiningMember joiner = new JoiningMember("new", cluster.directory())) {
            long id = joiner.add(client, false).id();
            joiner.start(cluster.initialCluster());
            joiner.awaitServing();
            assertThat(joiner.log()).contains("imported the snapshot");

            long revision = cluster.client(0).put("joined", "v").header().revision();
            joiner.awaitServing(); // Its linearizable read waits for that revision.
            try (Client joined = Client.builder().endpoints(List.of(joiner.endpoint())).build()) {
                assertThat(
                                joined.withTimeout(Await.TIMEOUT)
                                        .maintenance()
                                        .hashKv(joiner.endpoint(), revision)
                                        .value())
                        .isEqualTo(
                                client.maintenance().hashKv(cluster.endpoint(0), revision).value());
            }
            cluster.removeMember(id);
        }
    }

    @SuppressWarnings("SystemOut")
    private void runUnderLoad(PreviousRelease previous, ThrowingConsumer<UpgradeWorkload> steps)
            throws Throwable {
        try {
            cluster.startAll(previous.command("server"));
            try (UpgradeWorkload workload = new UpgradeWorkload(cluster)) {
                steps.accept(workload);
                workload.stopAndAudit();
                System.out.println(workload.summary());
            }
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }

    /** Leaves m0 and m1 on this build, and m2 on the previous release. */
    private void mixReleases(PreviousRelease previous, UpgradeWorkload workload) {
        workload.sendOtherCommands(0);

        // A new member installs a snapshot of an old one, and follows an old leader.
        stopUntilItNeedsASnapshot(0);
        startNew(0);
        assertThat(metric(0, "jangada_snapshots_restored_total")).isPositive();
        assertThat(status(0).jangadaVersion()).isEqualTo(ReportedVersions.JANGADA);
        assertThat(status(1).jangadaVersion()).isEqualTo(previous.version());
        moveLeaderTo(1);
        awaitStopAllowed(0);
        workload.sendOtherCommands(0);
        workload.assertSameHashes();

        // An old member installs a snapshot of a new one, and follows a new leader.
        stop(1);
        startNew(1);
        stopUntilItNeedsASnapshot(2);
        startPrevious(previous, 2);
        assertThat(metric(2, "jangada_snapshots_restored_total")).isPositive();
        moveLeaderTo(0);
        awaitStopAllowed(1);
        workload.sendOtherCommands(2);
        workload.assertSameHashes();
    }

    /** Asks m0, which needs the members of the previous release for its proof. */
    private void awaitStopAllowed(int member) {
        long id = id(member);
        Await.sparingly(
                "m" + member + " can be stopped",
                () -> client.async().canStop(cluster.endpoint(0), id).join().isAllowed());
    }

    /** The previous release reads the log, the snapshots and a backup that this build wrote. */
    private void goBackTo(PreviousRelease previous, UpgradeWorkload workload) throws IOException {
        moveLeaderTo(1);
        workload.sendOtherCommands(1);
        awaitNewSnapshot(1);
        Path backup = cluster.directory().resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            client.snapshot(cluster.endpoint(1), Await.TIMEOUT, (blob, _) -> blob.writeTo(out));
        }
        stop(1);
        assertSucceeds(previous.command("snapshot", "status", backup.toString()));
        // A member replaces a snapshot that it cannot read, so its start alone would prove nothing.
        assertSucceeds(previous.command("verify", cluster.data(1).toString()));

        startPrevious(previous, 1);
        moveLeaderTo(1);
        workload.sendOtherCommands(0);
        workload.assertSameHashes();
    }

    private void assertRefusesTheRaisedDirectory(PreviousRelease previous) {
        stop(1);
        TestProcess.ExitResult refused =
                TestProcess.run(
                        cluster.directory(),
                        cluster.command(1, cluster.data(1), previous.command("server")));
        assertThat(refused.status()).as(refused.out()).isNotZero();
        assertThat(refused.out()).contains("too old");
        assertThat(cluster.data(1).resolve("member/store"))
                .isDirectoryContaining("glob:**/engine-*");
        assertThat(cluster.data(1).resolve("member/store/corrupt")).doesNotExist();
        startNew(1);
    }

    private void awaitClusterVersion(int version) {
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            int i = member;
            Await.sparingly(
                    "the version rises on m" + i, () -> status(i).clusterVersion() == version);
        }
    }

    private void awaitNewSnapshot(int member) {
        long applied = status(member).status().raftAppliedIndex();
        Await.sparingly(
                "m" + member + " takes a snapshot",
                () -> metric(member, "jangada_snapshot_index") > applied);
    }

    private void stop(int member) {
        cluster.member(member).signal("TERM");
        cluster.member(member).awaitExit();
        cluster.awaitLeader(EndToEndCluster.others(member));
    }

    private void stopUntilItNeedsASnapshot(int member) {
        stop(member);
        int leader = cluster.awaitLeader(EndToEndCluster.others(member));
        long index = status(leader).status().raftIndex();
        for (int other : EndToEndCluster.others(member)) {
            awaitLogCompactedBeyond(other, index);
        }
    }

    private void awaitLogCompactedBeyond(int member, long index) {
        Await.sparingly(
                "m" + member + " compacts its log",
                () -> metric(member, "jangada_log_first_index") > index + 1);
    }

    private void startNew(int member, String... flags) {
        List<String> command =
                new ArrayList<>(cluster.command(member, cluster.data(member), server));
        command.addAll(List.of(flags));
        start(member, command);
    }

    private void startPrevious(PreviousRelease previous, int member) {
        start(member, cluster.command(member, cluster.data(member), previous.command("server")));
    }

    private void start(int member, List<String> command) {
        cluster.start(member, command);
        cluster.awaitServing(member);
    }

    private void moveLeaderTo(int member) {
        long id = id(member);
        Await.sparingly(
                "m" + member + " leads",
                () -> {
                    int leader = cluster.awaitLeader();
                    if (leader == member) {
                        return true;
                    }
                    try {
                        cluster.client(leader).moveLeader(id);
                    } catch (CallException retried) {
                        // A transfer to a member that is still catching up times out.
                    }
                    return false;
                });
    }

    private void assertClusterVersion(int expected) {
        for (int member = 0; member < EndToEndCluster.MEMBERS; member++) {
            assertThat(status(member).clusterVersion()).as("m%d", member).isEqualTo(expected);
        }
    }

    private void assertSucceeds(List<String> command) {
        TestProcess.ExitResult result = TestProcess.run(cluster.directory(), command);
        assertThat(result.status()).as(result.out()).isZero();
    }

    private long id(int member) {
        return status(member).status().header().memberId();
    }

    private VersionedStatus status(int member) {
        return client.versionedStatus(cluster.endpoint(member));
    }

    private long metric(int member, String name) {
        return MetricsScraper.read(cluster.endpoint(member), name);
    }
}
