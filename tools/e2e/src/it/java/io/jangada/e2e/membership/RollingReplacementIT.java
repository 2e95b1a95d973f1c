package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Members;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.MetricsScraper;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces each of three members with a new, empty one under steady load. The leader is replaced
 * whenever it is an original member. The logs are truncated, so each new member gets a snapshot.
 */
@Tag("slow")
final class RollingReplacementIT {
    /**
     * One election timeout. A removed leader hands over to a successor, so writes must pause for
     * less.
     */
    private static final Duration GAP_MAX = Duration.ofSeconds(1);

    private static final int BEFORE = 2_000;
    private static final int MORE = 100;
    private static final int WRITERS = 4;

    /** So that the writers together make about a hundred writes a second. */
    private static final Duration PAUSE = Duration.ofMillis(36);

    private static final String[] FLAGS = {"--snapshot-count=100", "--snapshot-catchup-entries=0"};

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of(FLAGS);

    private final List<Integer> originals = new ArrayList<>(List.of(0, 1, 2));
    private final List<JoiningMember> joined = new ArrayList<>();

    @Test
    void replacesAllMembersWithoutLosingWrites() {
        int _ = CLUSTER.awaitLeader();
        List<JoiningMember> joiners =
                IntStream.range(0, EndToEndCluster.MEMBERS)
                        .mapToObj(i -> new JoiningMember("n" + i, CLUSTER.directory(), FLAGS))
                        .toList();
        try {
            replaceAll(joiners);
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError(
                    String.join("\n", joiners.stream().map(JoiningMember::log).toList()), failed);
        } finally {
            joiners.forEach(JoiningMember::close);
        }
    }

    @SuppressWarnings("SystemOut")
    private void replaceAll(List<JoiningMember> joiners) {
        List<String> allEndpoints =
                Stream.concat(
                                CLUSTER.endpoints().stream(),
                                joiners.stream().map(JoiningMember::endpoint))
                        .toList();
        try (WriteLoad before = WriteLoad.start(CLUSTER, 2 * WRITERS)) {
            before.awaitMore(BEFORE);
            before.stop();
            long startNanos = System.nanoTime();
            try (WriteLoad load = WriteLoad.start(allEndpoints, WRITERS, PAUSE)) {
                load.awaitMore(MORE);
                Duration _ = load.takeLongestGap();
                joiners.forEach(joiner -> replace(joiner, load));
                load.stop();
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                int writes = load.acknowledged().size();
                System.out.printf("%d writes, %.0f/s%n", writes, writes / seconds);
                assertSameData(before, joiners);
                assertSameData(load, joiners);
            }
        }
        assertThat(joiners.getFirst().client().members().members())
                .extracting(Members.Member::name)
                .containsExactlyInAnyOrderElementsOf(
                        joiners.stream().map(JoiningMember::name).toList());
    }

    /** Asserts that no acknowledged write is lost and that all members have the same data. */
    private static void assertSameData(WriteLoad load, List<JoiningMember> joiners) {
        List<Client> clients = joiners.stream().map(JoiningMember::client).toList();
        WriteAudit.check(load, clients);
        long revision = clients.getFirst().members().header().revision();
        SortedMap<String, KeyValue> one =
                WriteAudit.contents(clients.getFirst(), load.prefix(), revision);
        for (Client client : clients) {
            assertThat(WriteAudit.contents(client, load.prefix(), revision)).isEqualTo(one);
        }
    }

    @SuppressWarnings("SystemOut")
    private void replace(JoiningMember joiner, WriteLoad load) {
        int leader = leader();
        int old = leader >= 0 ? leader : originals.getFirst();
        join(joiner);
        load.awaitMore(MORE);
        Duration joining = load.takeLongestGap();
        long term = joiner.client().status(joiner.endpoint()).raftTerm();
        LeaderReplacementScenario.remove(joiner.client(), EndToEndCluster.name(old));
        assertThat(CLUSTER.member(old).awaitExit()).isEqualTo(LeaderReplacementScenario.REMOVED);
        originals.remove(Integer.valueOf(old));
        joined.add(joiner);
        load.awaitMore(MORE);
        Duration leaving = load.takeLongestGap();
        long terms = joiner.client().status(joiner.endpoint()).raftTerm() - term;
        System.out.printf(
                "longest time without an acknowledgement: %d ms while %s joins, %d ms while %s"
                        + " leaves, %d new terms%n",
                joining.toMillis(),
                joiner.name(),
                leaving.toMillis(),
                leader == old ? "the leader" : "a follower",
                terms);
        assertThat(joining).isLessThan(GAP_MAX);
        assertThat(leaving).isLessThan(GAP_MAX);
    }

    private void join(JoiningMember joiner) {
        Client client = CLUSTER.client(originals.getLast());
        // Alternate between explicit and automatic promotion.
        boolean learner = joined.size() % 2 == 0;
        Members.Member added = joiner.add(client, learner);
        joiner.start(others());
        if (learner) {
            joiner.promote(client, added.id());
        }
        joiner.awaitServing();
        assertThat(MetricsScraper.read(joiner.endpoint(), "jangada_snapshots_restored_total"))
                .isPositive();
    }

    private String others() {
        return String.join(
                ",",
                Stream.concat(
                                originals.stream()
                                        .map(i -> EndToEndCluster.name(i) + "=" + CLUSTER.peer(i)),
                                joined.stream().map(JoiningMember::initialClusterEntry))
                        .toList());
    }

    /** Returns the original member that is the leader, or -1 if a new member is. */
    private int leader() {
        int[] found = {-1};
        Await.until(
                "a leader",
                () -> {
                    found[0] =
                            originals.stream()
                                    .filter(i -> CLUSTER.leaderTerm(i) > 0)
                                    .findAny()
                                    .orElse(-1);
                    return found[0] >= 0 || joined.stream().anyMatch(JoiningMember::isLeader);
                });
        return found[0];
    }
}
