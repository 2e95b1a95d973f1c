package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Map.entry;

import com.google.common.util.concurrent.ListenableFuture;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.client.Client;
import io.jangada.server.etcd.CompatibilityTest;
import io.jangada.server.support.RealEtcd;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Authorization: for every call and kind of user, Jangada responds as a real etcd does. */
final class AuthorizationTest {
    /**
     * The installed etcd is 3.4. Later versions restrict these calls to root and the listed users.
     */
    private static final Map<String, Set<String>> RESTRICTED_SINCE_3_4 =
            Map.ofEntries(
                    entry("compact", Set.of()),
                    entry("defragment", Set.of()),
                    entry("downgrade", Set.of()),
                    entry("disarm an alarm", Set.of()),
                    entry("hash", Set.of()),
                    entry("auth status", Set.of()),
                    entry("observe the leader", Set.of("reader")),
                    entry("hash of keys", Set.of()),
                    entry("move the leader", Set.of()),
                    entry("snapshot", Set.of()),
                    entry("leases", Set.of()),
                    entry("status", Set.of("idle", "reader", "writer")),
                    entry("members", Set.of("idle", "reader", "writer")),
                    entry("alarms", Set.of("idle", "reader", "writer")),
                    entry("grant", Set.of("idle", "reader", "writer")),
                    entry("TTL of the lease of a", Set.of("idle", "reader", "writer")),
                    entry("TTL of the lease of z", Set.of("idle", "reader", "writer")),
                    entry("keys of the lease of a", Set.of("reader")),
                    entry("keys of the lease of z", Set.of()),
                    entry("renew the lease of a", Set.of("writer")),
                    entry("renew the lease of z", Set.of()));

    /**
     * Root's responses that differ from etcd 3.4, where other users have compacted already and two
     * calls do not exist.
     */
    private static final Map<String, String> ROOT_RESPONSES_SINCE_3_4 =
            Map.of(
                    "compact",
                    "OK",
                    "downgrade",
                    "INVALID_ARGUMENT: etcdserver: invalid downgrade target version",
                    "auth status",
                    "OK");

    private static final String DENIED = "PERMISSION_DENIED: etcdserver: permission denied";
    private static final String FORGED = "UNAUTHENTICATED: etcdserver: invalid auth token";
    private static final String ANONYMOUS = "INVALID_ARGUMENT: etcdserver: user name is empty";

    @TempDir Path directory;

    private static String adjustToCurrentEtcd(String user, String call, String response) {
        if (response.startsWith("UNKNOWN: etcdserver: ")) {
            // etcd makes these calls through an internal client, which loses the status code.
            String text = response.substring(response.indexOf(':'));
            return Stream.of(DENIED, FORGED, ANONYMOUS)
                    .filter(each -> each.endsWith(text))
                    .findFirst()
                    .orElse(response);
        }
        Set<String> allowed = RESTRICTED_SINCE_3_4.get(call);
        if (allowed == null || user.equals("root")) {
            return ROOT_RESPONSES_SINCE_3_4.getOrDefault(call, response);
        }
        return switch (user) {
            case "forged" -> FORGED;
            case "nobody" -> ANONYMOUS;
            default -> allowed.contains(user) ? response : DENIED;
        };
    }

    @Test
    void respondsAsEtcdForEveryUserAndCall() throws Exception {
        Map<String, String> theirs;
        try (RealEtcd etcd = RealEtcd.start(directory)) {
            theirs = PermissionMatrix.collect(etcd.channel());
        }
        Map<String, String> ours;
        try (TestMember member = TestMember.start(directory.resolve("ours"), "--bcrypt-cost=4")) {
            ours = PermissionMatrix.collect(member.channel());
        }
        assertThat(ours.keySet()).isEqualTo(theirs.keySet()).hasSizeGreaterThan(300);
        TreeMap<String, String> differences = new TreeMap<>();
        theirs.forEach((key, response) -> {
            String[] parts = key.split(": ", 2);
            String expected = adjustToCurrentEtcd(parts[0], parts[1], response);
            if (parts[1].startsWith(PermissionMatrix.STREAM)) {
                // Expect the response of the equivalent Range call.
                boolean inside = parts[1].endsWith("c");
                expected =
                        theirs.get(
                                parts[0]
                                        + (inside
                                                ? ": get all of a to c"
                                                : ": get more than a to c"));
            }
            String own = ours.getOrDefault(key, "");
            if (!own.equals(expected)) {
                differences.put(key, expected + ", but ours: " + own);
            }
        });
        assertThat(differences).isEmpty();
    }

    @Test
    void permissionMatrixCoversEveryMethod() throws Exception {
        Set<String> called = new TreeSet<>();
        ClientInterceptor recording =
                new ClientInterceptor() {
                    @Override
                    public <Q, A> ClientCall<Q, A> interceptCall(
                            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                        called.add(method.getFullMethodName());
                        return next.newCall(method, options);
                    }
                };
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4")) {
            Channel channel = member.channel();
            PermissionMatrix.collect(
                    channel,
                    user ->
                            ClientInterceptors.intercept(
                                    PermissionMatrix.byToken(channel, user), recording));
        }
        assertThat(called)
                .containsExactlyInAnyOrderElementsOf(
                        CompatibilityTest.SERVICES.stream()
                                .flatMap(service -> service.getMethods().stream())
                                .map(MethodDescriptor::getFullMethodName)
                                .filter(name -> !name.startsWith("grpc."))
                                .toList());
    }

    /** Hashing is slow, and it must not hold the apply thread or an event loop. */
    @Test
    void hashesPasswordsOnlyOnLoginThreads() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=9")) {
            Set<String> hashingThreads = new TreeSet<>();
            for (int user = 0; user < 100 && hashingThreads.isEmpty(); user++) {
                var added =
                        AuthGrpc.newFutureStub(member.channel())
                                .userAdd(
                                        AuthUserAddRequest.newBuilder()
                                                .setName("user" + user)
                                                .setPassword("secret")
                                                .build());
                while (!added.isDone()) {
                    hashingThreads.addAll(hashingThreads());
                    LockSupport.parkNanos(10_000_000);
                }
                assertThat(added.get().hasHeader()).isTrue();
            }
            assertThat(hashingThreads)
                    .isNotEmpty()
                    .allMatch(name -> name.startsWith("jangada-login-"));
        }
    }

    private static List<String> hashingThreads() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread ->
                        Arrays.stream(thread.getValue())
                                .anyMatch(frame -> frame.getClassName().endsWith(".BCrypt")))
                .map(thread -> thread.getKey().getName())
                .toList();
    }

    @Test
    void observeRequiresReadPermission() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            member.enableAuth();
            LeaderRequest under =
                    LeaderRequest.newBuilder().setName(PermissionMatrix.text("a")).build();
            TestMember.assertRejected(
                    () ->
                            ElectionGrpc.newBlockingStub(member.channel())
                                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                                    .observe(under)
                                    .next(),
                    Status.Code.INVALID_ARGUMENT,
                    "etcdserver: user name is empty");
        }
    }

    /** Otherwise any client could fill the disks of all members. */
    @Test
    void deniedRequestsAreNotLogged() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4")) {
            member.enableAuth();
            long before = entries(member);
            PutRequest put = PutRequest.newBuilder().setKey(PermissionMatrix.text("a")).build();
            AuthUserDeleteRequest change =
                    AuthUserDeleteRequest.newBuilder().setName("root").build();
            for (int i = 0; i < 50; i++) {
                TestMember.assertRejected(
                        () -> KVGrpc.newBlockingStub(member.channel()).put(put),
                        Status.Code.INVALID_ARGUMENT,
                        "etcdserver: user name is empty");
                TestMember.assertRejected(
                        () -> AuthGrpc.newBlockingStub(member.channel()).userDelete(change),
                        Status.Code.INVALID_ARGUMENT,
                        "etcdserver: user name is empty");
            }
            assertThat(entries(member)).isLessThan(before + 20);
        }
    }

    private static long entries(TestMember member) {
        return member.replica().status().commitIndex();
    }

    /**
     * The first five failures cause no delay, the next ones 100, 200 and 400 ms. The right password
     * still works.
     */
    @Test
    void failedLoginsBackOffExponentially() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4")) {
            member.enableAuth();
            long before = System.nanoTime();
            for (int guess = 0; guess < 8; guess++) {
                String wrong = "guess " + guess;
                TestMember.assertRejected(
                        () -> PermissionMatrix.token(member.channel(), "root", wrong),
                        Status.Code.INVALID_ARGUMENT,
                        "etcdserver: authentication failed, invalid user ID or password");
            }
            assertThat(System.nanoTime() - before).isGreaterThan(700_000_000);
            assertThat(PermissionMatrix.token(member.channel(), "root", "secret")).isNotEmpty();
        }
    }

    /** The empty password does not work either, as in etcd since 3.5. */
    @Test
    void userWithoutPasswordCannotLogIn() throws Exception {
        try (TestMember member = TestMember.start(directory, "--bcrypt-cost=4");
                Client root = member.client().user("root", "secret").build()) {
            member.enableAuth();
            root.users().add("ann", "old");
            root.users().changePassword("ann", "");
            for (String password : List.of("", "old")) {
                TestMember.assertRejected(
                        () -> PermissionMatrix.token(member.channel(), "ann", password),
                        Status.Code.INVALID_ARGUMENT,
                        "etcdserver: authentication failed, invalid user ID or password");
            }
        }
    }

    /** The check takes half a second, and the password is changed meanwhile. */
    @Test
    void loginFailsIfThePasswordChangesDuringTheCheck() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            byte[] oldAtCost13 =
                    "$2a$13$abcdefghijklmnopqrstuuUQFI2xkTiLnawRs5Ux8BwujBoTa.NRC"
                            .getBytes(StandardCharsets.US_ASCII);
            var auth = AuthGrpc.newBlockingStub(member.channel());
            var _ =
                    auth.userAdd(
                            AuthUserAddRequest.newBuilder()
                                    .setName("ann")
                                    .setPassword("first")
                                    .build());
            var _ =
                    auth.userChangePassword(
                            AuthUserChangePasswordRequest.newBuilder()
                                    .setName("ann")
                                    .setHashedPassword(
                                            Base64.getEncoder().encodeToString(oldAtCost13))
                                    .build());
            member.enableAuth();
            AuthUserChangePasswordRequest change =
                    AuthUserChangePasswordRequest.newBuilder()
                            .setName("ann")
                            .setHashedPassword("another")
                            .build();
            Metadata token = new Metadata();
            token.put(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    PermissionMatrix.token(member.channel(), "root", "secret"));
            ListenableFuture<AuthenticateResponse> login =
                    AuthGrpc.newFutureStub(member.channel())
                            .authenticate(
                                    AuthenticateRequest.newBuilder()
                                            .setName("ann")
                                            .setPassword("old")
                                            .build());
            var _ =
                    AuthGrpc.newBlockingStub(member.channel())
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                            .userChangePassword(change);
            assertThatThrownBy(() -> login.get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("authentication failed, invalid user ID or password");
        }
    }
}
