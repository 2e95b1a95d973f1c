package io.jangada.server.etcd.session;

import static io.jangada.testing.server.SessionCalls.attempt;
import static io.jangada.testing.server.SessionCalls.kv;
import static io.jangada.testing.server.SessionCalls.open;
import static io.jangada.testing.server.SessionCalls.put;
import static io.jangada.testing.server.SessionCalls.text;
import static io.jangada.testing.server.SessionCalls.version;
import static io.jangada.testing.server.SessionCalls.withHeaders;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserAddResponse;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.PutResponse;
import io.jangada.api.jangadapb.SessionCloseRequest;
import io.jangada.api.jangadapb.SessionGrpc;
import io.jangada.server.etcd.auth.PermissionMatrix;
import io.jangada.server.support.TestMember;
import io.jangada.testing.server.SessionCalls.Rejection;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Sessions while users, roles and tokens change. */
final class SessionAuthorizationTest {
    private static final Rejection DENIED =
            Rejection.recorded("PERMISSION_DENIED: etcdserver: permission denied");
    private static final Rejection NO_USER =
            Rejection.ofAttempt("INVALID_ARGUMENT: etcdserver: user name is empty");

    @TempDir Path directory;
    private TestMember member;
    private Channel anonymous;
    private String session;

    /** Adds the users root and ann, both with the role root. A password is the user's name. */
    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory, "--bcrypt-cost=4");
        member.awaitLatestClusterVersion();
        anonymous = member.channel();
        for (String user : List.of("root", "ann")) {
            var _ = auth(anonymous).userAdd(newUser(user, user));
            var _ =
                    auth(anonymous)
                            .userGrantRole(
                                    AuthUserGrantRoleRequest.newBuilder()
                                            .setUser(user)
                                            .setRole("root")
                                            .build());
        }
        session = open(anonymous, 0);
        var _ =
                auth(attempt(anonymous, session, 1))
                        .authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private static AuthGrpc.AuthBlockingStub auth(Channel channel) {
        return AuthGrpc.newBlockingStub(channel);
    }

    private static AuthUserAddRequest newUser(String name, String password) {
        return AuthUserAddRequest.newBuilder().setName(name).setPassword(password).build();
    }

    private Channel as(String user) {
        return withHeaders(anonymous, "token", PermissionMatrix.token(anonymous, user, user));
    }

    private Channel as(String user, long sequence) {
        return attempt(as(user), session, sequence);
    }

    @Test
    void anonymousClientNeitherOpensNorClosesNorReachesTheLog() {
        assertThat(Rejection.of(() -> open(anonymous, 0))).isEqualTo(NO_USER);
        SessionCloseRequest close = SessionCloseRequest.newBuilder().setID(session).build();
        assertThat(Rejection.of(() -> SessionGrpc.newBlockingStub(anonymous).close(close)))
                .isEqualTo(NO_USER);
        assertThat(Rejection.of(() -> kv(attempt(anonymous, session, 2)).put(put("a", "1"))))
                .isEqualTo(NO_USER);
        assertThat(member.replica().node().sessionStats().requests()).isEqualTo(1);
        assertThat(open(as("ann"), 0)).hasSize(32);
        assertThat(kv(as("ann", 2)).put(put("a", "1")).hasPrevKv()).isFalse();
    }

    @Test
    void cachedResponseDoesNotReachAnotherUser() {
        var _ = kv(as("root")).put(put("a", "secret"));
        assertThat(kv(as("ann", 2)).put(put("a", "1")).getPrevKv().getValue())
                .isEqualTo(text("secret"));
        assertThat(Rejection.of(() -> kv(as("root", 2)).put(put("a", "1"))))
                .isEqualTo(
                        Rejection.ofAttempt(
                                "INVALID_ARGUMENT: jangada: sequence number was used for a"
                                        + " different request"));
    }

    @Test
    void retryGetsItsResponseAfterThePermissionWasRevoked() {
        PutResponse put = kv(as("ann", 2)).put(put("a", "1"));
        AuthUserAddResponse added = auth(as("ann", 3)).userAdd(newUser("bob", "bob"));
        var _ =
                auth(as("root"))
                        .userRevokeRole(
                                AuthUserRevokeRoleRequest.newBuilder()
                                        .setName("ann")
                                        .setRole("root")
                                        .build());

        assertThat(kv(as("ann", 2)).put(put("a", "1"))).isEqualTo(put);
        assertThat(auth(as("ann", 3)).userAdd(newUser("bob", "bob"))).isEqualTo(added);
        assertThat(Rejection.of(() -> kv(as("ann", 4)).put(put("a", "2")))).isEqualTo(DENIED);
        assertThat(Rejection.of(() -> auth(as("ann", 5)).userAdd(newUser("eve", "eve"))))
                .isEqualTo(DENIED);
        assertThat(version(as("root"), "a")).isEqualTo(1);
    }

    @Test
    void retryOfEnableOrDisableGetsItsResponseAlthoughItsUserChanged() {
        var _ = auth(as("root", 1)).authEnable(AuthEnableRequest.getDefaultInstance());
        Channel root = as("root", 2);
        var first = auth(root).authDisable(AuthDisableRequest.getDefaultInstance());
        assertThat(auth(root).authDisable(AuthDisableRequest.getDefaultInstance()))
                .isEqualTo(first);
        assertThat(member.replica().node().sessionStats().retriesAnswered()).isEqualTo(2);
    }

    /** The request's fingerprint is in the log, where it must not help to guess the password. */
    @Test
    void fingerprintDoesNotDependOnThePassword() {
        var first = auth(as("root", 2)).userAdd(newUser("bob", "bob"));
        assertThat(auth(as("root", 2)).userAdd(newUser("bob", "other"))).isEqualTo(first);
        var change = AuthUserChangePasswordRequest.newBuilder().setName("bob");
        var _ = auth(as("root", 3)).userChangePassword(change.setPassword("new").build());
        var _ = auth(as("root", 3)).userChangePassword(change.setPassword("other").build());
        assertThat(PermissionMatrix.token(anonymous, "bob", "new")).isNotEmpty();
    }
}
