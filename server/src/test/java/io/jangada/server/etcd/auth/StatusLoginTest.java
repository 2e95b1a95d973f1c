package io.jangada.server.etcd.auth;

import static io.jangada.server.etcd.ClientCommandsTest.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Members with {@code --status-requires-login}. */
final class StatusLoginTest {
    private static final String FLAG = "--status-requires-login";

    @TempDir private Path folder;

    @Test
    void servesUsersAndHealthChecksOnly() throws Exception {
        try (TestMember member = TestMember.start(folder, FLAG, "--bcrypt-cost=4")) {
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
            assertThat(member.body("/can-stop")).contains("only voter").doesNotContain("default");
            assertThat(member.http("POST", "/v3/cluster/member/list").body())
                    .contains("user name is empty");
            for (String path : List.of("/health", "/livez", "/readyz", "/version")) {
                assertThat(member.http("GET", path).statusCode()).as(path).isEqualTo(200);
            }
        }
    }

    @Test
    void refusesTheStatusUntilTheUsersAreKnown() throws Exception {
        try (TestMember member = TestMember.startWithoutQuorum(folder, FLAG)) {
            assertThat(member.http("POST", "/v3/maintenance/status").statusCode()).isEqualTo(503);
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
                        FLAG,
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
                            FLAG,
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
            }
        }
    }
}
