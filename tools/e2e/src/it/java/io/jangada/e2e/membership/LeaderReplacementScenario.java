package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Members;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * Replaces the leader under load. A fourth member joins a cluster of three, gets a snapshot because
 * the logs are truncated, and becomes a voter. The leader is removed. Then another original member
 * is killed, so that the quorum needs the new member.
 */
public final class LeaderReplacementScenario {
    private static final String NAME = "newcomer";

    /** The exit status of a member that was removed. */
    public static final int REMOVED = 3;

    private static final int ENTRIES = 300;

    /** The timeouts keep their defaults. */
    private static final String[] FLAGS = {
        "--snapshot-count=" + ENTRIES, "--snapshot-catchup-entries=0"
    };

    private LeaderReplacementScenario() {}

    /** Returns the longest time without an acknowledged write, not counting the final kill. */
    static Duration run() {
        EndToEndCluster cluster = EndToEndCluster.of(FLAGS);
        try {
            cluster.startAll();
            try {
                return run(cluster);
            } catch (AssertionError | RuntimeException failed) {
                cluster.showLogs();
                throw failed;
            } finally {
                cluster.shutDown();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Duration run(EndToEndCluster cluster) {
        int leader = cluster.awaitLeader();
        try (WriteLoad load = WriteLoad.start(cluster, 4)) {
            load.awaitMore(4 * ENTRIES);
            Duration _ = load.takeLongestGap();
            try (JoiningMember joiner = new JoiningMember(NAME, cluster.directory(), FLAGS)) {
                try {
                    return replace(cluster, leader, load, joiner);
                } catch (AssertionError | RuntimeException failed) {
                    throw new AssertionError(joiner.log(), failed);
                }
            }
        }
    }

    private static Duration replace(
            EndToEndCluster cluster, int leader, WriteLoad load, JoiningMember joiner) {
        int[] others = EndToEndCluster.others(leader);
        Client joinerClient = joiner.client();
        assertThat(joiner.add(cluster.client(others[0]), false).name()).isEmpty();
        joiner.start(cluster.initialCluster());
        joiner.awaitServing();
        assertThat(MetricsScraper.read(joiner.endpoint(), "jangada_snapshots_restored_total"))
                .isPositive();
        load.awaitMore(ENTRIES);
        remove(joinerClient, EndToEndCluster.name(leader));
        assertThat(cluster.member(leader).awaitExit()).isEqualTo(REMOVED);
        load.awaitMore(ENTRIES);
        Duration gap = load.takeLongestGap();
        // Two of the three remaining members stay up, one of them the new member.
        cluster.kill(others[1]);
        load.awaitMore(ENTRIES);
        load.stop();
        WriteAudit.check(load, List.of(cluster.client(others[0]), joinerClient));
        assertThat(joinerClient.members().members())
                .extracting(Members.Member::name)
                .containsExactlyInAnyOrder(
                        NAME, EndToEndCluster.name(others[0]), EndToEndCluster.name(others[1]));
        return gap;
    }

    /**
     * Removes a member. That is rejected, and retried, until the new member has been connected long
     * enough to replace it.
     */
    static void remove(Client client, String member) {
        long id =
                client.members().members().stream()
                        .filter(one -> one.name().equals(member))
                        .mapToLong(Members.Member::id)
                        .findFirst()
                        .orElseThrow();
        Await.until(
                member + " is removed",
                () -> {
                    try {
                        return client.removeMember(id).members().size() == EndToEndCluster.MEMBERS;
                    } catch (CallException refused) {
                        assertThat(refused).hasMessage("etcdserver: unhealthy cluster");
                        return false;
                    }
                });
    }
}
