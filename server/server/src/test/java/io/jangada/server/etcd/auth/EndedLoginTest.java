package io.jangada.server.etcd.auth;

import static io.jangada.server.etcd.auth.PermissionMatrix.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.v3electionpb.ElectionGrpc;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.api.v3lockpb.LockGrpc;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.LockResponse;
import io.jangada.client.Client;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.support.ConsoleCalls;
import io.jangada.server.support.RecordedStream;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Long-lived calls end with the login that they have begun with, and with nothing else. */
@SuppressWarnings("NullAway.Init") // Each test starts the members that it needs.
@Tag("long")
final class EndedLoginTest {
    private static final String ENDED = EtcdError.LOGIN_ENDED.text();

    @TempDir private Path folder;
    private final List<AutoCloseable> open = new ArrayList<>();
    private TestMember member;
    private TestMember other;
    private Client root;

    private <T extends AutoCloseable> T closeLater(T resource) {
        open.addFirst(resource);
        return resource;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    /** Root acts at one member, and ann's calls are at the other. */
    private void start(String tokens) throws Exception {
        Path key =
                Files.writeString(
                        folder.resolve("key"), "a secret that is long enough to sign with");
        String[] flags = {
            "--auth-token="
                    + (tokens.equals("jwt") ? "jwt,sign-method=HS256,priv-key=" + key : tokens),
            "--election-timeout=1000"
        };
        List<Integer> ports = List.of(FreePorts.free(), FreePorts.free());
        member = closeLater(TestMember.launch(folder, ports, 0, flags));
        other = closeLater(TestMember.launch(folder, ports, 1, flags));
        member.awaitReady();
        other.awaitReady();
        other.enableAuth();
        root = closeLater(other.client().user("root", "secret").build());
        root.users().add("ann", "ann");
        root.users().grantRole("ann", "root");
    }

    private Channel withToken(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(
                member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Channel logIn(String user, String password) {
        return withToken(PermissionMatrix.token(member.channel(), user, password));
    }

    private static RecordedStream<WatchResponse> watch(Channel channel) {
        RecordedStream<WatchResponse> responses = new RecordedStream<>();
        WatchGrpc.newStub(channel)
                .watch(responses)
                .onNext(
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(text("k")))
                                .build());
        responses.awaitResponseOrEnd();
        assertThat(responses.responses().getFirst().getCancelReason()).isEmpty();
        return responses;
    }

    /** Returns the lines of a JSON watch that follow its confirmation. */
    private Iterator<String> watchAsJson(String path, String token) throws Exception {
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        closeLater(http::shutdownNow);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + member.address().getPort() + path))
                        .headers(
                                "authorization",
                                token,
                                "jangada-console",
                                "1",
                                "grpc-timeout",
                                "60S")
                        .POST(
                                HttpRequest.BodyPublishers.ofString(
                                        "{\"create_request\":{\"key\":\"aw==\"}}"))
                        .build();
        Iterator<String> lines =
                http.send(request, HttpResponse.BodyHandlers.ofLines()).body().iterator();
        assertThat(lines.next()).contains("created").doesNotContain("canceled");
        return lines;
    }

    @ParameterizedTest
    @CsvSource({"simple, false", "simple, true", "jwt, false", "jwt, true"})
    void newPasswordOrDeletionEndsEveryKindOfCall(String tokens, boolean delete) throws Exception {
        start(tokens);
        root.put("lock/holder", "x");
        Channel ann = logIn("ann", "ann");
        long lease =
                LeaseGrpc.newBlockingStub(ann)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                        .getID();
        RecordedStream<LeaseKeepAliveResponse> renewals = new RecordedStream<>();
        LeaseGrpc.newStub(ann)
                .leaseKeepAlive(renewals)
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        renewals.awaitResponseOrEnd();
        RecordedStream<LeaderResponse> leaders = new RecordedStream<>();
        ElectionGrpc.newStub(ann)
                .observe(LeaderRequest.newBuilder().setName(text("lock")).build(), leaders);
        leaders.awaitResponseOrEnd();
        RecordedStream<LockResponse> lock = new RecordedStream<>();
        LockGrpc.newStub(ann)
                .lock(LockRequest.newBuilder().setName(text("lock")).setLease(lease).build(), lock);
        Await.until(() -> member.replica().store().keys() == 2);
        RecordedStream<WatchResponse> watch = watch(ann);
        List<Iterator<String>> jsonWatches =
                List.of(
                        watchAsJson(
                                "/v3/watch",
                                PermissionMatrix.token(member.channel(), "ann", "ann")),
                        watchAsJson(
                                "/console/api/watch", ConsoleCalls.signIn(member, "ann", "ann")));
        RecordedStream<WatchResponse> bystander = watch(logIn("root", "secret"));

        if (delete) {
            root.users().delete("ann");
        } else {
            root.users().changePassword("ann", "new");
        }

        for (RecordedStream<?> call : List.of(watch, renewals, leaders, lock)) {
            assertThat(call.awaitError()).isEqualTo(ENDED);
        }
        jsonWatches.forEach(lines -> assertThat(lines.next()).contains(ENDED));
        Await.until("the waiter's key is deleted", () -> member.replica().store().keys() == 1);
        root.put("k", "after");
        Await.until(() -> bystander.responses().size() == 2);
    }

    @Test
    void waiterThatHasLostItsPermissionLeavesTheQueueInPlaceOfHoldingTheLock() throws Exception {
        start("simple");
        root.put("lock/holder", "x");
        RecordedStream<LockResponse> lock = new RecordedStream<>();
        LockGrpc.newStub(logIn("ann", "ann"))
                .lock(LockRequest.newBuilder().setName(text("lock")).build(), lock);
        Await.until(() -> member.replica().store().keys() == 2);

        root.users().revokeRole("ann", "root");
        root.delete("lock/holder");

        assertThat(lock.awaitError()).isEqualTo(EtcdError.PERMISSION_DENIED.text());
        Await.until("the waiter's key is deleted", () -> member.replica().store().keys() == 0);
    }

    /** The writes share batches with the change. */
    @Test
    void deliversNoEventFromAfterTheChange() throws Exception {
        start("simple");
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Void>> writers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            writers.add(
                    CompletableFuture.runAsync(
                            () -> {
                                while (!stop.get()) {
                                    root.put("k", "x");
                                }
                            },
                            Thread::startVirtualThread));
        }
        try {
            for (int round = 0; round < 10; round++) {
                RecordedStream<WatchResponse> watch = watch(logIn("ann", "ann"));
                long last = root.users().changePassword("ann", "ann").revision();

                assertThat(watch.awaitError()).isEqualTo(ENDED);
                assertThat(
                                watch.responses().stream()
                                        .flatMap(each -> each.getEventsList().stream()))
                        .allMatch(event -> event.getKv().getModRevision() <= last);
            }
        } finally {
            stop.set(true);
            writers.forEach(CompletableFuture::join);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt"})
    void clientResumesOnlyWithARightPassword(String tokens) throws Exception {
        start(tokens);
        Client ann = closeLater(other.client().user("ann", "ann").build());
        Watcher watcher = closeLater(ann.watch(Watch.of(Range.prefix("k"))));

        root.users().changePassword("ann", "ann");
        root.put("k", "1");
        assertThat(watcher.next().events()).hasSize(1);

        root.users().changePassword("ann", "new");
        root.put("k", "2");
        assertThatThrownBy(() -> watcher.next(Duration.ofMinutes(1)))
                .hasMessageContaining("authentication failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt"})
    void signOutEndsOneSessionAndItsCalls(String tokens) throws Exception {
        start(tokens);
        String session = ConsoleCalls.signIn(member, "ann", "ann");
        String second = ConsoleCalls.signIn(member, "ann", "ann");
        Iterator<String> watch = watchAsJson("/console/api/watch", session);
        Iterator<String> secondWatch = watchAsJson("/console/api/watch", second);
        assertThat(ConsoleCalls.call(other, "auth/sign-out", session).statusCode()).isEqualTo(409);

        for (int twice = 0; twice < 2; twice++) {
            assertThat(ConsoleCalls.call(member, "auth/sign-out", session).statusCode())
                    .isEqualTo(200);
        }

        assertThat(watch.next()).contains(ENDED);
        for (TestMember each : List.of(member, other)) {
            assertThat(ConsoleCalls.call(each, "state", session).body())
                    .contains("invalid auth token");
        }
        root.put("k", "x");
        assertThat(secondWatch.next()).contains("events");
    }

    @Test
    void newPasswordLeavesTheCallsOfACertificate() throws Exception {
        TestCertificates certificates =
                new TestCertificates(Files.createDirectory(folder.resolve("tls")))
                        .member("db")
                        .client("root");
        member =
                closeLater(
                        TestMember.start(
                                folder.resolve("data"),
                                certificates.secureSingleMemberFlags(FreePorts.free())));
        root = closeLater(certificates.clientBuilder(member.address(), "root").build());
        root.users().add("root", "secret");
        root.users().grantRole("root", "root");
        root.users().enable();
        Watcher watcher = closeLater(root.watch(Watch.of(Range.prefix("k"))));

        root.users().changePassword("root", "new");
        root.put("k", "x");

        assertThat(watcher.next().events()).hasSize(1);
        assertThat(member.services().callCounter().startedCalls(WatchGrpc.getWatchMethod()))
                .isOne();
    }
}
