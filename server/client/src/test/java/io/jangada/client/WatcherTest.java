package io.jangada.client;

import static io.jangada.client.testing.FakeWatchServer.HANG;
import static io.jangada.client.testing.FakeWatchServer.change;
import static io.jangada.client.testing.FakeWatchServer.compacted;
import static io.jangada.client.testing.FakeWatchServer.created;
import static io.jangada.client.testing.FakeWatchServer.progress;
import static io.jangada.client.testing.FakeWatchServer.rejected;
import static io.jangada.client.testing.FakeWatchServer.respond;
import static io.jangada.client.testing.FakeWatchServer.respondThenDisconnect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.client.testing.FakeAuthService;
import io.jangada.client.testing.FakeWatchServer;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests how a watcher recovers when its server fails, hangs or rejects its token. */
final class WatcherTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Watch WATCH = Watch.of(Range.key("k"));

    private static final Status LEARNER =
            Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");

    private static Client client(FakeWatchServer server) {
        return Client.builder()
                .endpoints(List.of(server.endpoint()))
                .timeout(TIMEOUT)
                .user("root", "x")
                .build();
    }

    private static long nextRevision(Watcher watcher) throws InterruptedException {
        return Objects.requireNonNull(watcher.next(TIMEOUT), "nothing").header().revision();
    }

    private static Thread awaitInBackground(CompletableFuture<Long> result, Watcher watcher) {
        return Thread.ofVirtual()
                .start(() -> {
                    try {
                        result.complete(nextRevision(watcher));
                    } catch (InterruptedException | RuntimeException failure) {
                        result.completeExceptionally(failure);
                    }
                });
    }

    @Test
    void refreshesInvalidTokenAndResumes() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respond(
                                        rejected(
                                                "rpc error: desc = "
                                                        + FakeAuthService.INVALID_TOKEN)),
                                respondThenDisconnect(created(5)),
                                respond(rejected(FakeAuthService.INVALID_TOKEN)),
                                stream ->
                                        stream.onError(
                                                Status.UNAUTHENTICATED
                                                        .withDescription(
                                                                FakeAuthService.INVALID_TOKEN)
                                                        .asRuntimeException()),
                                respond(created(6), change(6)));
                Client client = client(server);
                Watcher watcher = client.watch(WATCH)) {
            assertThat(nextRevision(watcher)).isEqualTo(6);
            assertThat(server.auth.issuedTokens).hasValue(4);
            assertThat(server.requests)
                    .extracting(WatchCreateRequest::getStartRevision)
                    .containsExactly(0L, 0L, 6L, 6L, 6L);
        }
    }

    /** Compaction loses past events, but the current leader can still be looked up. */
    @Test
    void observerSurvivesCompaction() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respondThenDisconnect(created(5)),
                                respond(compacted(9)),
                                respond(created(9), change(10)));
                Client client = client(server);
                Observer observer = client.observe("x")) {
            for (int revision = 1; revision <= 3; revision++) {
                assertThat(observer.next().modRevision()).isEqualTo(revision);
            }
            assertThat(server.requests)
                    .extracting(WatchCreateRequest::getStartRevision)
                    .containsExactly(0L, 6L, 0L);
        }
    }

    /**
     * The next change may be far off, so the observer must not wait for one after a failed lookup.
     */
    @Test
    void observerRepeatsFailedLeaderLookup() throws Exception {
        try (FakeWatchServer server = FakeWatchServer.start(respond(created(5)));
                Client client = client(server);
                Observer observer = client.observe("x")) {
            server.leaderFailures.add(Status.PERMISSION_DENIED);
            assertThatThrownBy(observer::next).isInstanceOf(CallException.class);
            assertThat(observer.next().modRevision()).isEqualTo(1);
        }
    }

    /** A learner rejects watches. */
    @Test
    void failsOverFromLearner() throws Exception {
        try (FakeWatchServer learner =
                        FakeWatchServer.start(
                                stream -> stream.onError(LEARNER.asRuntimeException()));
                FakeWatchServer voter = FakeWatchServer.start(respond(created(5), change(6)));
                Client client =
                        Client.builder()
                                .endpoints(List.of(learner.endpoint(), voter.endpoint()))
                                .timeout(TIMEOUT)
                                .build()) {
            for (int i = 0; i < 4; i++) {
                try (Watcher watcher = client.watch(WATCH)) {
                    assertThat(nextRevision(watcher)).isEqualTo(6);
                }
            }
            assertThat(learner.requests).isNotEmpty();
        }
    }

    @Test
    void givesUpAfterThreeTokenRefreshes() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(respond(rejected(FakeAuthService.INVALID_TOKEN)));
                Client client = client(server)) {
            assertThatThrownBy(() -> client.watch(WATCH)).hasMessage(FakeAuthService.INVALID_TOKEN);
            assertThat(server.requests).hasSize(4);
        }
    }

    @Test
    void failsWhenClientIsClosed() throws Exception {
        try (FakeWatchServer server = FakeWatchServer.start(respond(created(5)))) {
            Client client = client(server);
            Watcher watcher = client.watch(WATCH);
            client.close();
            assertThatThrownBy(() -> nextRevision(watcher)).hasMessage("the client is closed");
        }
    }

    @Test
    void repeatsTerminalErrorOnEveryCall() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respond(created(5)),
                                respondThenDisconnect(created(5)),
                                respond(rejected("not yours")));
                Client client = client(server)) {
            Watcher closed = client.watch(WATCH);
            Watcher rejected = client.watch(WATCH);
            closed.close();
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> nextRevision(closed)).hasMessage("the watcher is closed");
                assertThatThrownBy(() -> nextRevision(rejected)).hasMessage("not yours");
            }
        }
    }

    @Test
    void resumesAfterInterruptDuringBackoff() throws Exception {
        CompletableFuture<Void> serverRecovered = new CompletableFuture<>();
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respondThenDisconnect(created(5)),
                                stream ->
                                        (serverRecovered.isDone()
                                                        ? respond(created(6), change(6))
                                                        : respondThenDisconnect())
                                                .handle(stream));
                Client client = client(server);
                Watcher watcher = client.watch(WATCH)) {
            CompletableFuture<Long> result = new CompletableFuture<>();
            Thread caller = awaitInBackground(result, watcher);
            // Wait until the watcher is backing off between two attempts.
            while (!Arrays.toString(caller.getStackTrace()).contains("TimeUnit")) {
                Thread.onSpinWait();
            }
            caller.interrupt();
            assertThat(result)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(InterruptedException.class);
            serverRecovered.complete(null);
            assertThat(nextRevision(watcher)).isEqualTo(6);
        }
    }

    @Test
    void cancelsStreamWhenInterruptedBeforeConfirmation() throws Exception {
        try (FakeWatchServer server = FakeWatchServer.start(HANG);
                Client client = client(server)) {
            Thread caller =
                    Thread.ofVirtual()
                            .start(() ->
                                    assertThatThrownBy(() -> client.watch(WATCH))
                                            .isInstanceOf(InterruptedException.class));
            assertThat(server.requests.poll(10, TimeUnit.SECONDS)).isNotNull();
            caller.interrupt();
            assertThat(server.cancelled.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void laggingServerDoesNotRewindResumeRevision() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respondThenDisconnect(created(9), change(10), progress(7)),
                                respond(created(10), change(11)));
                Client client = client(server);
                Watcher watcher = client.watch(WATCH)) {
            assertThat(nextRevision(watcher)).isEqualTo(10);
            assertThat(nextRevision(watcher)).isEqualTo(11);
            assertThat(server.requests)
                    .extracting(WatchCreateRequest::getStartRevision)
                    .containsExactly(0L, 11L);
        }
    }

    @Test
    void failsOverFromServerThatDoesNotConfirm() throws Exception {
        try (FakeWatchServer server =
                        FakeWatchServer.start(
                                respondThenDisconnect(created(5)),
                                HANG,
                                respond(created(6), change(6)));
                Client client = Client.connect(server.endpoint(), server.endpoint());
                Watcher watcher = client.watch(WATCH)) {
            assertThat(nextRevision(watcher)).isEqualTo(6);
            assertThat(server.cancelled.await(10, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void prefixesEmptyStartKeyInNamespace() throws Exception {
        try (FakeWatchServer server = FakeWatchServer.start(respond(created(5)));
                Client client = client(server);
                Watcher _ = client.namespace("jobs/").watch(Watch.of(Range.between("", "m")))) {
            WatchCreateRequest request = server.requests.remove();
            assertThat(request.getKey().toStringUtf8()).isEqualTo("jobs/");
            assertThat(request.getRangeEnd().toStringUtf8()).isEqualTo("jobs/m");
        }
    }
}
