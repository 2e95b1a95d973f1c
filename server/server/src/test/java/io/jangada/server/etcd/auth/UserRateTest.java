package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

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

    @Test
    void streamBeyondTheRateIsSlowedAndNotEnded(@TempDir Path directory) throws Exception {
        try (TestMember member =
                TestMember.start(
                        directory, "--user-requests-per-second=" + RATE, "--bcrypt-cost=4")) {
            String _ = endpointWithUsers(member);
            var login = AuthenticateRequest.newBuilder().setName("ana").setPassword("a").build();
            Metadata token = new Metadata();
            token.put(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    AuthGrpc.newBlockingStub(member.channel()).authenticate(login).getToken());
            long startNanos = System.nanoTime();
            var stream =
                    WatchGrpc.newBlockingV2Stub(member.channel())
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                            .watch();
            var create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a"));
            for (int i = 0; i < 3 * RATE; i++) {
                stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
                assertThat(stream.read(1, TimeUnit.MINUTES).getWatchId()).isEqualTo(i);
            }
            // A stream may use the allowance of two seconds at once.
            assertThat(System.nanoTime() - startNanos).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
            stream.cancel("done", null);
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
