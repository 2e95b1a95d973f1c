package io.jangada.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.cli.CommandRunner;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Client;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The flags that the command line has from etcdctl 3.7, against a member. */
public final class ClientCommandsTest {
    @TempDir private Path folder;

    @SuppressWarnings("SystemOut")
    public static CommandResult run(TestMember member, String line) {
        String flags =
                "--dial-timeout=1m --command-timeout=1m --endpoints=127.0.0.1:"
                        + member.address().getPort();
        return CommandResult.capture(() ->
                CommandRunner.run(
                        List.of((flags + " " + line).split(" ")),
                        Map.of(),
                        new CommandConsole(InputStream.nullInputStream(), System.out, System.err)));
    }

    @Test
    void streamedGetPrintsWhatGetPrints() throws Exception {
        try (TestMember member = TestMember.start(folder);
                Client client = member.client().build()) {
            for (int i = 0; i < 40; i++) {
                client.put("k" + i, "v".repeat(100_000));
            }
            for (String get :
                    List.of(
                            "get k --prefix",
                            "get k --prefix --keys-only --limit=25 -w json",
                            "get k --prefix --count-only -w fields",
                            "get absent -w json")) {
                CommandResult streamed = run(member, get + " --stream");
                assertThat(streamed.exit()).as(streamed.err()).isZero();
                assertThat(streamed.out().equals(run(member, get).out())).as(get).isTrue();
            }
            assertThat(run(member, "get k --prefix --stream --order=DESCEND").err())
                    .contains("RangeStream does not support custom sort orders");
        }
    }

    @Test
    void sendsTheGivenToken() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "k".repeat(64));
        try (TestMember member =
                TestMember.start(
                        folder.resolve("data"),
                        "--bcrypt-cost=4",
                        "--auth-token=jwt,sign-method=HS256,priv-key=" + key)) {
            member.enableAuth();
            String token =
                    AuthGrpc.newBlockingStub(member.channel())
                            .authenticate(
                                    AuthenticateRequest.newBuilder()
                                            .setName("root")
                                            .setPassword("secret")
                                            .build())
                            .getToken();

            assertThat(run(member, "put k v --auth-jwt-token=" + token).out()).isEqualTo("OK\n");
            assertThat(run(member, "get k --stream --user=other --auth-jwt-token=" + token).out())
                    .isEqualTo("k\nv\n");
            assertThat(run(member, "get k --auth-jwt-token=x").err())
                    .contains("invalid auth token");
            assertThat(run(member, "watch k --auth-jwt-token=x").err())
                    .contains("invalid auth token");
            assertThatThrownBy(() -> member.client().user("root", "secret").token(token).build())
                    .hasMessageContaining("mutually exclusive");
        }
    }
}
