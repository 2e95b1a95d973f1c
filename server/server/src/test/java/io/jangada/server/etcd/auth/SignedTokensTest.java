package io.jangada.server.etcd.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.server.config.AuthTokenFlag;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** {@code --auth-token=jwt}: signed tokens, which no member has to store. */
@Tag("long")
final class SignedTokensTest {
    @TempDir private Path folder;
    @TempDir private Path data;

    private String flag(String method) throws GeneralSecurityException, IOException {
        Path privateKey = folder.resolve("secret.pem");
        if (method.startsWith("HS")) {
            Files.writeString(
                    privateKey, "a secret that is long enough to sign with it, is it not?");
            return "--auth-token=jwt,sign-method=" + method + ",priv-key=" + privateKey;
        }
        KeyPairGenerator generator =
                KeyPairGenerator.getInstance(
                        method.startsWith("ES")
                                ? "EC"
                                : method.startsWith("Ed") ? "Ed25519" : "RSA");
        if (method.startsWith("ES")) {
            generator.initialize(new ECGenParameterSpec("secp256r1"));
        } else if (generator.getAlgorithm().equals("RSA")) {
            generator.initialize(2048);
        }
        KeyPair pair = generator.generateKeyPair();
        Path publicKey = folder.resolve("open.pem");
        write(privateKey, "PRIVATE KEY", pair.getPrivate().getEncoded());
        write(publicKey, "PUBLIC KEY", pair.getPublic().getEncoded());
        return "--auth-token=jwt,sign-method=%s,priv-key=%s,pub-key=%s,ttl=1m"
                .formatted(method, privateKey, publicKey);
    }

    private static void write(Path file, String kind, byte[] bytes) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        Files.writeString(
                file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }

    private static Client client(TestMember member) {
        return Client.builder()
                .endpoints(List.of("127.0.0.1:" + member.address().getPort()))
                .user("root", "secret")
                .build();
    }

    private static String token(TestMember member) {
        return AuthGrpc.newBlockingStub(member.channel())
                .authenticate(
                        AuthenticateRequest.newBuilder()
                                .setName("root")
                                .setPassword("secret")
                                .build())
                .getToken();
    }

    private static ClientInterceptor withToken(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    private static void read(TestMember member, String token) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .withInterceptors(withToken(token))
                        .range(
                                RangeRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("k"))
                                        .build());
    }

    /** A token survives a restart, but not a change of users or roles. */
    @ParameterizedTest
    @ValueSource(strings = {"RS256", "ES256", "EdDSA", "HS256"})
    void tokenIsValidWithoutServerState(String method) throws Exception {
        String flag = flag(method);
        String peer = "http://127.0.0.1:" + FreePorts.free();
        String[] flags = {
            flag,
            "--bcrypt-cost=4",
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=default=" + peer
        };
        String token;
        try (TestMember member = TestMember.start(data, flags);
                Client root = client(member)) {
            root.users().add("root", "secret");
            root.users().grantRole("root", "root");
            root.users().enable();
            token = token(member);
            assertThat(token.split("\\.", -1)).hasSize(3);
            read(member, token);
        }
        try (TestMember member = TestMember.start(data, flags);
                Client root = client(member)) {
            read(member, token);
            TestMember.assertRejected(
                    () -> read(member, token.substring(0, token.length() - 6) + "AAAAAA"),
                    Status.Code.UNAUTHENTICATED,
                    "etcdserver: invalid auth token");
            root.users().addRole("another");
            TestMember.assertRejected(
                    () -> read(member, token),
                    Status.Code.INVALID_ARGUMENT,
                    "etcdserver: revision of auth store is old");
            assertThat(
                            AuthGrpc.newBlockingStub(member.channel())
                                    .withInterceptors(withToken(token))
                                    .userList(AuthUserListRequest.getDefaultInstance())
                                    .getUsersList())
                    .as("root-only calls accept a token of an old auth revision")
                    .containsExactly("root");
            // A client with a password logs in again automatically.
            root.put("k", "v");
            root.users().addRole("one more");
            root.put("k", "w");
        }
    }

    /**
     * Every change of users or roles makes tokens stale, and a waiting call cannot renew its token.
     */
    @Test
    void waitingCallsSurviveAStaleToken() throws Exception {
        try (TestMember member = TestMember.start(data, flag("HS256"), "--bcrypt-cost=4");
                Client root = client(member)) {
            member.enableAuth();
            root.put("lock/0", "");
            root.put("lead/0", "one");
            Channel authenticated =
                    ClientInterceptors.intercept(member.channel(), withToken(token(member)));
            Iterator<LeaderResponse> leaders =
                    ElectionGrpc.newBlockingStub(authenticated)
                            .observe(LeaderRequest.newBuilder().setName(text("lead")).build());
            assertThat(leaders.next().getKv().getValue()).isEqualTo(text("one"));
            ListenableFuture<LockResponse> lock =
                    LockGrpc.newFutureStub(authenticated)
                            .lock(LockRequest.newBuilder().setName(text("lock")).build());
            awaitLocks(root, 2);
            root.users().addRole("another");
            root.put("lead/1", "two");
            root.delete("lead/0");
            assertThat(leaders.next().getKv().getValue()).isEqualTo(text("two"));
            assertThat(lock.cancel(true)).isTrue();
            awaitLocks(root, 1);
        }
    }

    private static ByteString text(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static void awaitLocks(Client root, int count) {
        Await.until(() -> root.get(Operation.Get.of(Range.prefix("lock/"))).kvs().size() == count);
    }

    @Test
    void reportsInvalidOptions() throws Exception {
        flag("ES256");
        String publicKey = folder.resolve("open.pem").toString();
        assertInvalid("x", "\"x\" is not one of simple, jwt");
        assertInvalid("jwt,a", "\"a\" is not of the form name=value");
        assertInvalid(
                "jwt",
                "sign-method= is not supported; use a method such as RS256, ES256, HS256 or EdDSA");
        assertInvalid(
                "jwt,sign-method=none",
                "sign-method=none is not supported; use a method such as RS256, ES256, HS256 or"
                        + " EdDSA");
        assertInvalid("jwt,sign-method=RS256", "priv-key is missing");
        assertInvalid("jwt,sign-method=RS256,priv-key=/no", "/no does not exist");
        assertInvalid(
                "jwt,sign-method=RS256,priv-key=" + publicKey,
                publicKey + " has no private key in PEM form without a password");
    }

    private static void assertInvalid(String value, String why) {
        assertThatThrownBy(() ->
                        AuthTokenFlag.read(
                                Flags.read(List.of("--auth-token=" + value), Map.of()),
                                new ArrayList<>()))
                .isInstanceOf(StartupException.class)
                .hasMessage("--auth-token: " + why);
    }
}
