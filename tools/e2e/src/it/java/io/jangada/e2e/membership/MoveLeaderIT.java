package io.jangada.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.MemberStatus;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;

/**
 * Leadership transfers: on request and at SIGTERM under load, and automatically to the member with
 * the highest priority.
 */
@Tag("long")
@Tag("exclusive")
final class MoveLeaderIT {
    private static final int MOVES = 4;

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    private static MemberStatus status(int member) {
        String endpoint = CLUSTER.endpoint(member);
        return CLUSTER.client().async().status(endpoint).join();
    }

    private static long id(int member) {
        return status(member).header().memberId();
    }

    @Test
    void refusesNoWriteDuringATransfer() {
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4)) {
            for (int move = 0; move < MOVES; move++) {
                int leader = CLUSTER.awaitLeader();
                int next = EndToEndCluster.others(leader)[move % 2];
                load.awaitMore(40);
                CLUSTER.client(leader).moveLeader(id(next));
                assertThat(status(leader).leader()).isEqualTo(id(next));
                load.awaitMore(40);
            }
            load.stop();
            assertThat(load.refused()).isEmpty();
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
        }
    }

    @Test
    void stoppedLeaderLosesNoWriteAndLeavesNoneInDoubt() {
        int leader = CLUSTER.awaitLeader();
        try (WriteLoad load = WriteLoad.start(CLUSTER, 4)) {
            load.awaitMore(200);
            int logged = CLUSTER.member(leader).log().length();
            CLUSTER.member(leader).signal("TERM");
            assertThat(CLUSTER.member(leader).awaitExit()).isZero();
            load.awaitMore(200);
            assertThat(CLUSTER.member(leader).log().substring(logged))
                    .contains("transferred leadership before stopping");
            load.stop();
            assertThat(load.unknown()).as("writes with an unknown outcome").isEmpty();
            assertThat(CLUSTER.awaitLeader(EndToEndCluster.others(leader))).isNotEqualTo(leader);
            CLUSTER.start(leader);
            CLUSTER.awaitServing(leader);
            WriteAudit.check(CLUSTER, load, 0, 1, 2);
        }
    }

    @Test
    void rejectsInvalidTransferWithEtcdErrors() {
        int leader = CLUSTER.awaitLeader();
        Client follower = CLUSTER.client(EndToEndCluster.others(leader)[0]);
        assertThatThrownBy(() -> follower.moveLeader(id(leader)))
                .isInstanceOf(CallException.NotLeader.class)
                .hasMessage("etcdserver: not leader");
        for (long unknown : new long[] {0, 7}) {
            assertThatThrownBy(() -> CLUSTER.client(leader).moveLeader(unknown))
                    .hasMessage("etcdserver: bad leader transferee");
        }
        CLUSTER.client(leader).moveLeader(id(leader));
        assertThat(CLUSTER.awaitLeader()).isEqualTo(leader);
    }

    @Test
    void bothCommandLinesFindTheLeader() {
        Tools.require("etcdctl");
        for (String program : List.of(JangadaCommand.launcher().toString(), "etcdctl")) {
            int leader = CLUSTER.awaitLeader();
            int next = EndToEndCluster.others(leader)[0];
            String endpoints = String.join(",", CLUSTER.endpoints());
            String to = Long.toHexString(id(next));
            ExitResult run =
                    TestProcess.run(
                            CLUSTER.directory(),
                            List.of(program, "--endpoints", endpoints, "move-leader", to));
            assertThat(run.out())
                    .isEqualTo(
                            "Leadership transferred from %x to %x\n"
                                    .formatted(id(leader), id(next)));
            assertThat(run.status()).isZero();
            assertThat(CLUSTER.awaitLeader()).isEqualTo(next);
        }
    }

    @Test
    void memberWithHighestPriorityBecomesLeader() {
        int leader = CLUSTER.awaitLeader();
        int best = EndToEndCluster.others(leader)[0];
        CLUSTER.member(best).signal("TERM");
        assertThat(CLUSTER.member(best).awaitExit()).isZero();
        List<String> command = CLUSTER.command(best, CLUSTER.data(best));
        command.addAll(List.of("--leader-priority", "5"));
        CLUSTER.start(best, command);
        CLUSTER.awaitServing(best);
        Await.until("the highest priority leads", () -> CLUSTER.awaitLeader() == best);
        // Remove the priority, because the other tests do not expect this member to take leadership
        // back.
        CLUSTER.member(best).signal("TERM");
        assertThat(CLUSTER.member(best).awaitExit()).isZero();
        CLUSTER.start(best);
        CLUSTER.awaitServing(best);
    }
}
