package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Members;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.Strace;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Kills the leader at each stage of a fourth member's join. The old leader stays down until the new
 * member is a voter, whose vote the quorum then needs. It comes back earlier only if the entry that
 * added the member was lost.
 */
@Tag("slow")
final class LeaderKilledInJoinIT {
    private static final int ENTRIES = 500;
    private static final int MORE = 100;
    private static final int KILLED = 137;

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.of("--snapshot-count=" + ENTRIES, "--snapshot-catchup-entries=0");

    private static int rounds;

    /** The stage at which the leader is killed. */
    enum JoinStage {
        WRITES_ADDITION,
        SYNCS_ADDITION,
        COMMITTED_ADDITION,
        SENDS_SNAPSHOT,
        WRITES_PROMOTION,
        SYNCS_PROMOTION,
        COMMITTED_PROMOTION
    }

    @BeforeAll
    static void fill() {
        Strace.require();
        int _ = CLUSTER.awaitLeader();
        JoinCrashScenario.fill(CLUSTER);
        try (WriteLoad load = WriteLoad.start(CLUSTER, 8)) {
            load.awaitMore(2 * ENTRIES);
        }
    }

    @ParameterizedTest
    @EnumSource(JoinStage.class)
    void joinCompletesAfterLeaderKill(JoinStage stage) {
        int leader = CLUSTER.awaitLeader();
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4);
                JoiningMember joiner = new JoiningMember("n" + ++rounds, CLUSTER.directory())) {
            load.awaitMore(MORE);
            // Stop the load, so that the leader's next write is the membership change.
            load.stop();
            try {
                join(stage, leader, joiner);
                verifyClusterContinues(leader, joiner, load);
            } catch (AssertionError | RuntimeException failed) {
                throw new AssertionError(joiner.log(), failed);
            }
        }
    }

    private static void join(JoinStage stage, int leader, JoiningMember joiner) {
        Client client = CLUSTER.client(EndToEndCluster.others(leader)[0]);
        switch (stage) {
            case WRITES_ADDITION -> killAtSyscall(leader, "append", "pwrite64", 1);
            case SYNCS_ADDITION -> killAtSyscall(leader, "append", "fdatasync", 1);
            default -> {}
        }
        add(leader, client, joiner);
        switch (stage) {
            case WRITES_ADDITION, SYNCS_ADDITION -> awaitKilled(leader);
            case COMMITTED_ADDITION -> CLUSTER.kill(leader);
            case SENDS_SNAPSHOT -> killAtSyscall(leader, "snapshot", "pread64", 2);
            default -> {}
        }
        long id = awaitAdded(stage, leader, client, joiner);
        joiner.start(CLUSTER.initialCluster());
        if (stage == JoinStage.SENDS_SNAPSHOT) {
            awaitKilled(leader);
        }
        Await.until(
                "the new member has published its name",
                () -> member(client, joiner).filter(one -> !one.name().isEmpty()).isPresent());
        switch (stage) {
            case WRITES_PROMOTION -> killAtSyscall(leader, "append", "pwrite64", 1);
            case SYNCS_PROMOTION -> killAtSyscall(leader, "append", "fdatasync", 1);
            default -> {}
        }
        promote(client, id);
        switch (stage) {
            case WRITES_PROMOTION, SYNCS_PROMOTION -> awaitKilled(leader);
            case COMMITTED_PROMOTION -> CLUSTER.kill(leader);
            default -> {}
        }
        Await.until(
                "it is promoted",
                () -> {
                    promote(client, id);
                    return member(client, joiner).filter(one -> !one.learner()).isPresent();
                });
    }

    private static void verifyClusterContinues(int leader, JoiningMember joiner, WriteLoad before) {
        int[] others = EndToEndCluster.others(leader);
        joiner.awaitServing();
        List<String> endpoints =
                List.of(
                        CLUSTER.endpoint(others[0]),
                        CLUSTER.endpoint(others[1]),
                        joiner.endpoint());
        if (CLUSTER.member(leader).isAlive()) {
            // The addition was lost, so the old leader was restarted to add the member again.
            CLUSTER.kill(leader);
        }
        try (WriteLoad load = WriteLoad.start(endpoints, 4, Duration.ZERO)) {
            load.awaitMore(MORE);
            load.stop();
            CLUSTER.start(leader);
            CLUSTER.awaitServing(leader);
            List<Client> all =
                    Stream.concat(
                                    Stream.of(joiner.client()),
                                    Stream.of(0, 1, 2).map(CLUSTER::client))
                            .toList();
            WriteAudit.check(before, all);
            WriteAudit.check(load, all);
        }
        List<Members.Member> members = joiner.client().members().members();
        assertThat(members).hasSize(EndToEndCluster.MEMBERS + 1).noneMatch(Members.Member::learner);
        LeaderReplacementScenario.remove(CLUSTER.client(others[0]), joiner.name());
        assertThat(joiner.program().awaitExit()).isEqualTo(LeaderReplacementScenario.REMOVED);
    }

    /** Kills a member at the n-th such system call of one of its threads from now on. */
    private static void killAtSyscall(int member, String threadName, String call, int nth) {
        Strace _ =
                Strace.attach(
                        CLUSTER.directory().resolve("strace" + System.nanoTime()),
                        "-p",
                        Long.toString(CLUSTER.member(member).threadId(threadName)),
                        "-e",
                        "trace=" + call,
                        "-e",
                        "inject=" + call + ":signal=KILL:when=" + nth);
        assertThat(CLUSTER.member(member).isAlive()).isTrue();
    }

    private static void awaitKilled(int member) {
        assertThat(CLUSTER.member(member).awaitExit()).isEqualTo(KILLED);
    }

    /**
     * Retries while the cluster reports itself unhealthy. Stops on success, on any other error, or
     * if the leader was killed at an earlier write.
     */
    private static void add(int leader, Client client, JoiningMember joiner) {
        Await.until(
                joiner.name() + " is added",
                () -> {
                    try {
                        return client.addMember(List.of(joiner.peer()), true).member().learner();
                    } catch (CallException refused) {
                        return !"etcdserver: unhealthy cluster".equals(refused.getMessage())
                                || !CLUSTER.member(leader).isAlive();
                    }
                });
    }

    private static void promote(Client client, long id) {
        Await.until(
                Long.toHexString(id) + " is promoted",
                () -> {
                    try {
                        return !client.promoteMember(id).members().isEmpty();
                    } catch (CallException refused) {
                        return !String.valueOf(refused.getMessage()).contains("in sync with");
                    }
                });
    }

    /**
     * Returns the new member's ID. If the entry that added it was lost, restarts the old leader and
     * adds it again.
     */
    @SuppressWarnings("SystemOut")
    private static long awaitAdded(
            JoinStage stage, int leader, Client client, JoiningMember joiner) {
        Optional<Members.Member> listed = member(client, joiner);
        System.out.println(stage + ": " + (listed.isPresent() ? "is known" : "is not known"));
        if (listed.isPresent()) {
            return listed.get().id();
        }
        CLUSTER.start(leader);
        CLUSTER.awaitServing(leader);
        return joiner.add(client, true).id();
    }

    /** Looks the new member up in the member list, retrying until a list is available. */
    private static Optional<Members.Member> member(Client client, JoiningMember joiner) {
        List<Optional<Members.Member>> results = new ArrayList<>();
        Await.until(
                "a member list is available",
                () -> {
                    try {
                        return results.add(
                                client.members().members().stream()
                                        .filter(one -> one.peerUrls().contains(joiner.peer()))
                                        .findAny());
                    } catch (CallException noLeader) {
                        return false;
                    }
                });
        return results.getFirst();
    }
}
