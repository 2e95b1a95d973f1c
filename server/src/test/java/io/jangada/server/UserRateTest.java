package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;
import io.jangada.client.Watch;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** The rate limit of a user applies across reconnects, and root is exempt. */
final class UserRateTest {
    private static final int RATE = 5;
    private static final int CONNECTIONS = 20;
    private static final int CALLS = 5;

    @Test
    void limitAppliesAcrossConnections(@TempDir Path directory) throws Exception {
        try (TestMember member =
                TestMember.start(
                        directory, "--user-requests-per-second=" + RATE, "--bcrypt-cost=4")) {
            String endpoint = endpointWithUsers(member);
            long startNanos = System.nanoTime();
            int accepted = put(endpoint, "ana", "a");
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            assertThat(accepted).isBetween(RATE, (int) (RATE * (1 + seconds)));
            assertThat(put(endpoint, "root", "r")).isEqualTo(CONNECTIONS * CALLS);
        }
    }

    /** Otherwise each rejected stream would hold memory for as long as the member runs. */
    @Test
    void rejectedStreamIsReleased(@TempDir Path directory) throws Exception {
        try (TestMember member =
                TestMember.start(
                        directory, "--user-requests-per-second=" + RATE, "--bcrypt-cost=4")) {
            String endpoint = endpointWithUsers(member);
            try (Client client =
                    Client.builder().endpoints(List.of(endpoint)).user("ana", "a").build()) {
                for (int i = 0; i < RATE + 3; i++) {
                    client.watch(Watch.of(Range.key("a"))).close(); // Retries until it is accepted.
                }
            }
            MetricsScrape.await(
                    member,
                    "grpc_server_handled_total{grpc_code=\"ResourceExhausted\",grpc_method=\"Watch\","
                        + "grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}",
                    refused -> refused > 0);
            MetricsScrape.await(member, "etcd_debugging_mvcc_watch_stream_total", 0);
        }
    }

    private static String endpointWithUsers(TestMember member) {
        String endpoint = "127.0.0.1:" + member.address().getPort();
        try (Client client = Client.connect(endpoint)) {
            Users users = client.users();
            users.add("root", "r");
            users.grantRole("root", "root");
            users.add("ana", "a");
            users.addRole("all");
            users.grant("all", new Permission(Range.from(""), Permission.Type.READWRITE));
            users.grantRole("ana", "all");
            users.enable();
        }
        return endpoint;
    }

    /** Returns how many puts were accepted. A session's own calls would use up the rate. */
    private static int put(String endpoint, String user, String password) {
        int accepted = 0;
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            try (Client client =
                    Client.builder()
                            .endpoints(List.of(endpoint))
                            .user(user, password)
                            .sessions(false)
                            .build()) {
                for (int call = 0; call < CALLS; call++) {
                    try {
                        client.put("a", "b");
                        accepted++;
                    } catch (CallException refused) {
                        assertThat(refused).hasMessageContaining("too many requests");
                    }
                }
            }
        }
        return accepted;
    }
}
