package io.jangada.server.etcd.auth;

import static io.jangada.server.etcd.ClientCommandsTest.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.support.CommandResult;
import io.jangada.server.support.ConsoleCalls;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;

/** The status, the member list and the alarms need a login once authentication is enabled. */
@Tag("long")
final class StatusLoginTest {
    private static final String MEMBER_LIST = "/v3/cluster/member/list";
    private static final String STATUS = "/v3/maintenance/status";
    private static final String PATRONI = "Patroni/3.0.2 Python/3.11.2 Linux";

    @TempDir private Path folder;

    @Test
    void servesUsersAndHealthChecksOnly() throws Exception {
        try (TestMember member = TestMember.start(folder, "--bcrypt-cost=4")) {
            assertThat(run(member, "endpoint status").exit()).as("without authentication").isZero();
            assertThat(run(member, "user add alice:wonder").exit()).isZero();
            member.enableAuth();

            for (String command : List.of("endpoint status", "member list", "alarm list")) {
                assertThat(run(member, command).err()).contains("user name is empty");
                assertThat(run(member, command + " --auth-jwt-token=x").err())
                        .contains("invalid auth token");
                assertThat(run(member, command + " --user=alice:wonder").exit())
                        .as(command)
                        .isZero();
            }
            assertThat(run(member, "endpoint health --user=alice:wonder").exit()).isZero();
            String canStop = "member can-stop " + member.replica().self();
            assertThat(run(member, canStop).err()).contains("user name is empty");
            assertThat(run(member, canStop + " --user=alice:wonder").err())
                    .contains("member default (", "only voter");
            assertThat(
                            RawCalls.json(member, "/console/api/state", "", "jangada-console", "1")
                                    .body())
                    .contains("user name is empty");
            assertThat(member.http("POST", "/v3/cluster/member/list").body())
                    .contains("user name is empty");
            for (String path : List.of("/health", "/livez", "/readyz", "/version")) {
                assertThat(member.http("GET", path).statusCode()).as(path).isEqualTo(200);
            }
            for (String path : List.of("/metrics", "/readyz?verbose", "/health", "/can-stop")) {
                assertThat(member.body(path)).as(path).doesNotContain("127.0.0.1", "default (");
            }
        }
    }

    @Test
    void givesPatroniOnlyTheClientUrls() throws Exception {
        try (TestMember member = TestMember.start(folder)) {
            member.enableAuth();
            String urls = "{\"members\":[{\"clientURLs\":[\"http://127.0.0.1:9\"]}]}";

            assertThat(asPatroni(member, MEMBER_LIST)).isEqualTo(urls);
            assertThat(
                            RawCalls.json(
                                            member,
                                            MEMBER_LIST,
                                            "{}",
                                            "user-agent",
                                            PATRONI,
                                            "authorization",
                                            "expired.1")
                                    .body())
                    .isEqualTo(urls);
            for (String path : List.of(STATUS, "/v3/maintenance/alarm")) {
                assertThat(asPatroni(member, path)).contains("user name is empty");
            }
        }
    }

    private static String asPatroni(TestMember member, String path) throws Exception {
        return RawCalls.json(member, path, "{}", "user-agent", PATRONI).body();
    }

    @Test
    void explicitFlagRefusesPatroniToo() throws Exception {
        try (TestMember member = TestMember.start(folder, "--status-requires-login")) {
            member.enableAuth();
            assertThat(asPatroni(member, MEMBER_LIST)).contains("user name is empty");
        }
    }

    @Test
    void flagOpensTheStatusButNotTheCheckThatWrites() throws Exception {
        try (TestMember member = TestMember.start(folder, "--status-requires-login=false")) {
            member.enableAuth();
            for (String command : List.of("endpoint status", "member list", "alarm list")) {
                assertThat(run(member, command).exit()).as(command).isZero();
            }
            assertThat(run(member, "member can-stop " + member.replica().self()).err())
                    .contains("user name is empty");
            assertThat(member.http("GET", "/can-stop").statusCode()).isEqualTo(401);
        }
    }

    @Test
    void servesTheStatusOfAMemberThatNeverHadAQuorum() throws Exception {
        try (TestMember member = TestMember.startWithoutQuorum(folder)) {
            assertThat(member.http("POST", STATUS).statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberRestartedWithoutQuorumKnowsWhetherALoginIsNeeded(boolean enabled) throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        String timeout = "--election-timeout=500";
        try (TestMember first = TestMember.launch(folder, ports, 0, timeout);
                TestMember second = TestMember.launch(folder, ports, 1, timeout)) {
            first.awaitReady();
            second.awaitReady();
            if (enabled) {
                first.enableAuth();
            }
        }
        try (TestMember first = TestMember.launch(folder, ports, 0, timeout)) {
            assertThat(first.http("POST", STATUS).body())
                    .contains(enabled ? "user name is empty" : "raftIndex");
            CommandResult status =
                    run(
                            first,
                            (enabled ? "--user=root:secret " : "")
                                    + "endpoint status --command-timeout=1m");
            assertThat(status.exit()).as(status.err()).isZero();
        }
    }

    @Test
    void learnerTakesALoginForItsStatusAndItsConsole() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        try (TestMember voter = TestMember.launch(folder, ports.subList(0, 1), 0)) {
            voter.awaitReady();
            voter.awaitLatestClusterVersion();
            voter.enableAuth();
            assertThat(
                            run(
                                            voter,
                                            "--user=root:secret member add m1 --learner"
                                                    + " --peer-urls=http://127.0.0.1:"
                                                    + ports.getLast())
                                    .exit())
                    .isZero();
            try (TestMember learner =
                    TestMember.launch(folder, ports, 1, "--initial-cluster-state=existing")) {
                learner.awaitReady();

                CommandResult status = run(learner, "--user=root:secret endpoint status");
                assertThat(status.exit()).as(status.err()).isZero();
                String session = ConsoleCalls.signIn(learner, "root", "secret");
                assertThat(ConsoleCalls.call(learner, "state", session).statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void memberJoinsAndServesTheStatusWithoutQuorum() throws Exception {
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        try (TestMember first =
                TestMember.launch(
                        folder,
                        ports.subList(0, 1),
                        0,
                        "--bcrypt-cost=4",
                        "--election-timeout=500")) {
            first.awaitReady();
            first.awaitLatestClusterVersion();
            first.enableAuth();
            assertThat(
                            run(
                                            first,
                                            "--user=root:secret member add m1"
                                                    + " --peer-urls=http://127.0.0.1:"
                                                    + ports.getLast())
                                    .exit())
                    .isZero();
            try (TestMember second =
                    TestMember.launch(
                            folder,
                            ports,
                            1,
                            "--election-timeout=500",
                            "--initial-cluster-state=existing")) {
                second.awaitReady();
                assertThat(run(second, "--user=root:secret member list").out())
                        .contains("m0", "m1");
                while (second.replica().memberView().members().voters().size() < 2) {
                    assertThat(run(second, "--user=root:secret get k").exit()).isZero();
                }
                first.stop();
                second.awaitQuorumLost();

                assertThat(run(second, "endpoint status").err()).contains("user name is empty");
                CommandResult status = run(second, "--user=root:secret endpoint status");
                assertThat(status.exit()).as(status.err()).isZero();
                String session = ConsoleCalls.signIn(second, "root", "secret");
                assertThat(ConsoleCalls.call(second, "state", session).statusCode()).isEqualTo(200);
                assertThat(ConsoleCalls.call(second, "auth/sign-out", session).statusCode())
                        .isEqualTo(200);
                assertThat(ConsoleCalls.call(second, "state", session).statusCode()).isEqualTo(401);
            }
        }
    }
}
