package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ClusterVersion;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Follows the runbooks of docs/operate/embedded-operations.md in turn, on clusters of each origin.
 */
@Tag("long")
final class RunbooksTest extends ClusterTestBase {
    private static final long SUM = 5;

    @Test
    void workOnAFoundedCluster() throws IOException {
        cluster.startFounders(3);
        cluster.add(1, SUM);
        followRunbooks();
    }

    @Test
    void workOnARestoredCluster() throws IOException {
        Path file = root.resolve("origin");
        RestoreRefusalTest.writeBackup(file, "test", RestoreRefusalTest.sum(SUM));
        for (long id = 1; id <= 3; id++) {
            cluster.founder(id, 3).restore(file);
        }
        cluster.startFounders(3);
        followRunbooks();
    }

    private void followRunbooks() throws IOException {
        for (long id = 1; id <= 3; id++) {
            RaftNode<Long> node = cluster.node(id);
            Await.until(
                    "the latest version",
                    () -> node.status().clusterVersion() == ClusterVersion.LATEST);
        }
        readmitMemberWithLostDisk();
        replaceMember();
        changeAllAddresses();
        backUpAndRestore();
    }

    private void readmitMemberWithLostDisk() throws IOException {
        // The peers refuse a new disk only if they have met the old one.
        assertThat(cluster.sum(3)).isEqualTo(SUM);
        cluster.stop(3);
        Files.move(cluster.directory(3), root.resolve("lost"));
        cluster.start(cluster.joiner(3, 1));
        Await.until("the refusal", () -> refusesMember3(1) || refusesMember3(2));
        cluster.stop(3);
        cluster.node(refusesMember3(1) ? 1 : 2).readmitMember(3).join();
        cluster.start(cluster.joiner(3, 1));
        assertThat(cluster.sum(3)).isEqualTo(SUM);
    }

    private boolean refusesMember3(long id) {
        return cluster.node(id).status().refusedMembers().contains(3L);
    }

    private void replaceMember() throws IOException {
        cluster.stop(2);
        cluster.node(1).removeMember(2).join();
        assertThat(add(cluster.node(1), 1, 4).voters()).containsExactly(1L, 3L, 4L);
    }

    private void changeAllAddresses() throws IOException {
        List<DirectoryReport> reports = new ArrayList<>();
        for (long id : List.of(1L, 3L, 4L)) {
            cluster.stop(id);
            reports.add(OfflineTools.verify(cluster.directory(id)));
        }
        DirectoryReport newest = Collections.max(reports, DirectoryReport.BY_LOG);
        long id = newest.memberId();
        long newHost = 10;
        OfflineTools.forceNewCluster(newest.directory(), newest.clusterId(), id);
        RaftNode<Long> node = cluster.start(cluster.builder(id).listen(cluster.address(newHost)));
        node.changeAddress(id, cluster.address(newHost)).join();
        assertThat(add(node, newHost, 5).voters()).containsExactly(id, 5L);
    }

    private void backUpAndRestore() throws IOException {
        Path file = root.resolve("backup");
        cluster.node(5).backup(file);
        cluster.builder(6).member(6, cluster.address(6)).restore(file);
        cluster.start(cluster.builder(6).member(6, cluster.address(6)));
        assertThat(cluster.add(6, 1)).isEqualTo(SUM + 1);
    }

    private Membership add(RaftNode<Long> through, long seed, long id) throws IOException {
        cluster.start(cluster.joiner(id, seed));
        Membership membership = through.addMember(id, cluster.address(id)).join();
        assertThat(cluster.sum(id)).isEqualTo(SUM);
        return membership;
    }
}
