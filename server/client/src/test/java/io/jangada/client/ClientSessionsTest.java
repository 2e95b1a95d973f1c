package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.client.testing.FakeServer;
import io.jangada.client.testing.FakeSessionCluster;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Tests writes in sessions over real connections to scripted servers. */
@Tag("long")
@Timeout(120)
final class ClientSessionsTest {
    private static final Operation.Put PUT = Operation.Put.of("k", "v");
    private static final Consumer<StreamObserver<?>> HANG = ClientSessionsTest::hang;
    private static final Consumer<StreamObserver<?>> LEADER_CHANGED =
            error(Status.UNAVAILABLE.withDescription("etcdserver: leader changed"));
    private static final Status BUSY =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");
    private static final Status NO_LEASE =
            Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
    private static final Status OLD_TOKEN =
            Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old");

    private final FakeSessionCluster cluster = new FakeSessionCluster();

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    private static Client.Builder builder(String... endpoints) {
        return Client.builder().endpoints(List.of(endpoints)).timeout(Duration.ofSeconds(60));
    }

    private Client client() throws Exception {
        return builder(cluster.startMember()).build();
    }

    private static void hang(StreamObserver<?> unused) {}

    private static Consumer<StreamObserver<?>> error(Status status) {
        return observer -> observer.onError(status.asException());
    }

    private static Consumer<StreamObserver<?>> recorded(Status status, Metadata trailers) {
        trailers.put(SessionMetadata.RECORDED, "true");
        return observer -> observer.onError(status.asException(trailers));
    }

    private static CallException.OutcomeUnknown unknownOutcomeOfPut(Client client) {
        return catchThrowableOfType(CallException.OutcomeUnknown.class, () -> client.put(PUT));
    }

    @Test
    void opensSessionAtFirstWriteAndClosesIt() throws Exception {
        try (Client client = client()) {
            assertThatThrownBy(() -> client.get("k")).hasMessageContaining("unimplemented");
            assertThat(cluster.checks.get() + cluster.opens.get()).isZero();
            client.put(PUT);
            client.namespace("a/").withTimeout(Duration.ofMinutes(2)).put(PUT);
        }
        assertThat(cluster.puts).containsExactly("1 1 1", "1 2 2");
        assertThat(cluster.checks).hasValue(1);
        assertThat(cluster.closed).containsExactly(1);
    }

    @Test
    void transactionThatOnlyReadsNeedsNoSession() throws Exception {
        Operation.Txn read =
                Operation.Txn.when().then(Operation.Get.of(Range.key("k")).asSerializable());
        cluster.txnReplies.add(LEADER_CHANGED);
        try (Client client = client()) {
            client.txn(read);
            assertThat(cluster.opens).as("an opening needs a quorum").hasValue(0);
            client.txn(read.otherwise(PUT));
            client.txn(read.then(Operation.Txn.when().then(PUT)));
        }
        assertThat(cluster.txns).containsExactly("plain", "plain", "1 1 1", "1 2 2");
    }

    @Test
    void overloadDoesNotTurnSessionsOff() throws Exception {
        cluster.checkReplies.add(error(BUSY));
        cluster.openReplies.add(error(BUSY));
        try (Client client = client()) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> client.put(PUT))
                        .isInstanceOf(CallException.Failed.class)
                        .hasMessage(BUSY.getDescription());
            }
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("2 1 1");
    }

    @Test
    void retryOutlastsOverloadedCheck() throws Exception {
        cluster.putReplies.add(observer -> {
            cluster.checkReplies.add(error(BUSY));
            LEADER_CHANGED.accept(observer);
        });
        try (Client client = builder(cluster.startMember(), cluster.startMember()).build()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).hasSizeGreaterThan(1).containsOnly(cluster.puts.getFirst());
    }

    @Test
    void concurrentWritesShareOneCheckAndOneOpening() throws Exception {
        try (Client client = client()) {
            List<CompletableFuture<Result.Put>> puts = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                puts.add(client.async().put(PUT));
            }
            puts.forEach(CompletableFuture::join);
        }
        assertThat(cluster.checks).hasValue(1);
        assertThat(cluster.opens).hasValue(1);
        assertThat(cluster.puts).hasSize(50).doesNotHaveDuplicates();
    }

    @Test
    void writesNeverWaitForRoomInWindow() throws Exception {
        cluster.window = 2;
        int inSessions = 2 * ClientSessions.SESSIONS_MAX;
        cluster.putReplies.addAll(Collections.nCopies(inSessions + 5, HANG));
        try (Client client = client()) {
            for (int i = 0; i < inSessions + 5; i++) {
                var _ = client.async().put(PUT);
            }
            cluster.putReceived.acquire(inSessions + 5);
        }
        assertThat(cluster.puts).filteredOn("plain"::equals).hasSize(5);
        assertThat(cluster.closed).hasSize(ClientSessions.SESSIONS_MAX);
    }

    @Test
    void retriesWithSameSequenceNumberUntilOutcomeIsKnown() throws Exception {
        cluster.putReplies.addAll(List.of(LEADER_CHANGED, error(BUSY), LEADER_CHANGED));
        try (Client client = client()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("1 1 1", "1 1 1", "1 1 1", "1 1 1");
    }

    @Test
    void abandonsHangingMember() throws Exception {
        cluster.putReplies.add(HANG);
        try (Client client = builder(cluster.startMember(), cluster.startMember()).build()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).hasSizeGreaterThan(1).doesNotContain("plain");
        assertThat(cluster.puts).containsOnly(cluster.puts.getFirst());
    }

    @Test
    void onlyRecordedRejectionResolvesUnknownOutcome() throws Exception {
        try (Client client = client()) {
            cluster.putReplies.addAll(List.of(LEADER_CHANGED, recorded(NO_LEASE, new Metadata())));
            assertThatThrownBy(() -> client.put(PUT))
                    .isInstanceOf(CallException.Failed.class)
                    .hasMessage(NO_LEASE.getDescription());

            cluster.putReplies.addAll(List.of(LEADER_CHANGED, error(NO_LEASE)));
            CallException.OutcomeUnknown unknown = unknownOutcomeOfPut(client);
            assertThat(unknown)
                    .hasMessage(
                            "etcdserver: leader changed; the retry was rejected: "
                                    + NO_LEASE.getDescription());
            assertThat(unknown.code()).isEqualTo("UNAVAILABLE");
            assertThat(unknown.applied()).isEmpty();

            cluster.putReplies.add(error(BUSY));
            assertThatThrownBy(() -> client.put(PUT)).isInstanceOf(CallException.Failed.class);
        }
        assertThat(cluster.puts).containsExactly("1 1 1", "1 1 1", "1 2 2", "1 2 2", "1 3 3");
    }

    @Test
    void reportsAppliedWriteWhoseResponseIsUnavailable() throws Exception {
        Metadata trailers = new Metadata();
        trailers.put(SessionMetadata.REVISION, "42");
        trailers.put(SessionMetadata.SUCCEEDED, "false");
        Status unavailable = Failure.RESPONSE_UNAVAILABLE.status();
        try (Client client = client()) {
            cluster.putReplies.addAll(List.of(LEADER_CHANGED, recorded(unavailable, trailers)));
            CallException.OutcomeUnknown failure = unknownOutcomeOfPut(client);
            assertThat(failure).hasMessageEndingWith("(applied at revision 42, failure branch)");
            assertThat(failure.applied().orElseThrow().revision()).isEqualTo(42);
            assertThat(failure.applied().orElseThrow().succeeded()).contains(false);

            cluster.putReplies.add(error(unavailable));
            assertThat(unknownOutcomeOfPut(client).applied()).as("without trailers").isEmpty();
        }
    }

    @Test
    void replacesExpiredSessionOnlyIfWriteHadNoEffect() throws Exception {
        try (Client client = client()) {
            cluster.putReplies.add(error(Failure.EXPIRED.status()));
            client.put(PUT);
            cluster.putReplies.addAll(List.of(LEADER_CHANGED, error(Failure.EXPIRED.status())));
            assertThat(unknownOutcomeOfPut(client)).hasMessageContaining("session expired");
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("1 1 1", "2 1 1", "2 2 2", "2 2 2", "3 1 1");
    }

    @Test
    void newTokenGetsNewSequenceNumberOnlyAfterRecordedRejection() throws Exception {
        cluster.openReplies.add(error(OLD_TOKEN));
        cluster.putReplies.addAll(List.of(error(OLD_TOKEN), recorded(OLD_TOKEN, new Metadata())));
        try (Client client = builder(cluster.startMember()).user("ann", "secret").build()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("2 1 1", "2 1 1", "2 2 2");
        assertThat(cluster.auth.issuedTokens).hasValue(4);
    }

    @Test
    void cancelledWriteStopsHoldingFirstIncomplete() throws Exception {
        cluster.putReplies.add(HANG);
        cluster.window = Integer.MAX_VALUE;
        try (Client client = builder(cluster.startMember()).timeout(Duration.ofDays(1)).build()) {
            CompletableFuture<Result.Put> hanging = client.async().put(PUT);
            cluster.putReceived.acquire();
            client.put(PUT);
            assertThat(cluster.puts).containsExactly("1 1 1", "1 2 1");
            hanging.cancel(true);
            for (int i = 0; i < 1000 && cluster.puts.getLast().endsWith(" 1"); i++) {
                client.put(PUT);
            }
            assertThat(cluster.puts.getLast()).matches("1 (\\d+) \\1");
        }
    }

    @Test
    void timedOutWriteStopsHoldingFirstIncomplete() throws Exception {
        try (Client client = client()) {
            client.put(PUT);
            cluster.putReplies.add(HANG);
            var hanging = client.withTimeout(Duration.ofSeconds(2)).async().put(PUT);
            cluster.putReceived.acquire(2);
            assertThatThrownBy(hanging::join)
                    .hasCauseInstanceOf(CallException.OutcomeUnknown.class);
            client.put(PUT);
        }
        assertThat(cluster.puts.getLast()).isEqualTo("1 3 3");
    }

    @Test
    void writeThatWaitsForOpeningTimesOutWithoutEffect() throws Exception {
        CompletableFuture<Boolean> opening = new CompletableFuture<>();
        cluster.openReplies.add(_ -> opening.complete(true));
        try (Client client = client()) {
            CompletableFuture<Result.Put> patient = client.async().put(PUT);
            opening.join();
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(100)).put(PUT))
                    .isInstanceOf(CallException.TimedOut.class)
                    .hasMessageContaining("the server did not respond in time");
            assertThat(patient).isNotDone();
        }
        assertThat(cluster.puts).isEmpty();
    }

    @Test
    void cancelledGrpcContextEndsOnlyItsOwnWrite() throws Exception {
        CompletableFuture<StreamObserver<?>> opening = new CompletableFuture<>();
        cluster.openReplies.add(opening::complete);
        try (Client client = client();
                Context.CancellableContext context = Context.current().withCancellation()) {
            CompletableFuture<Result.Put> first = context.call(() -> client.async().put(PUT));
            StreamObserver<?> open = opening.join();
            CompletableFuture<Result.Put> second = client.async().put(PUT);
            context.cancel(null);
            open.onError(Status.FAILED_PRECONDITION.asException());
            second.join();
            assertThatThrownBy(first::join).hasCauseInstanceOf(CallException.class);
        }
        assertThat(cluster.puts).hasSize(1);
    }

    @Test
    void retriesFailedCheckAndOpening() throws Exception {
        cluster.checkReplies.add(LEADER_CHANGED);
        cluster.openReplies.add(LEADER_CHANGED);
        try (Client client = client()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("2 1 1");
    }

    @Test
    void writesWithoutSessionWhileOpeningIsRefused() throws Exception {
        cluster.openReplies.add(error(Status.FAILED_PRECONDITION));
        cluster.putReplies.add(LEADER_CHANGED);
        try (Client client = client()) {
            assertThat(unknownOutcomeOfPut(client)).hasMessage("etcdserver: leader changed");
            assertThat(cluster.puts).containsExactly("plain");
            while (cluster.puts.getLast().equals("plain")) {
                client.put(PUT);
            }
        }
        assertThat(cluster.puts.getLast()).isEqualTo("2 1 1");
        assertThat(cluster.checks).hasValue(1);
    }

    @Test
    void doesNotRetryThroughProxyThatDropsHeaders() throws Exception {
        cluster.putReplies.add(LEADER_CHANGED);
        try (Client client = builder(cluster.startMemberBehindProxy()).build()) {
            assertThat(unknownOutcomeOfPut(client)).hasMessage("etcdserver: leader changed");
        }
        assertThat(cluster.puts).containsExactly("plain");
        assertThat(cluster.opens).hasValue(0);
    }

    @Test
    void writesThroughProxyThatAnswersCheckWithHttpError() throws Exception {
        Status badGateway = Status.UNAVAILABLE.withDescription("HTTP status code 502");
        cluster.checkReplies.add(error(badGateway));
        try (Client client = client()) {
            client.put(PUT);
        }
        assertThat(cluster.puts).containsExactly("plain");
    }

    @Test
    void retryDoesNotGoToEtcdThatTookOverTheAddress() throws Exception {
        String endpoint = cluster.startMember();
        int port = Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
        cluster.putReplies.add(HANG);
        Client client = builder(endpoint).build();
        CompletableFuture<Result.Put> put = client.async().put(PUT);
        cluster.putReceived.acquire();
        cluster.stop();
        try (client;
                FakeServer etcd = FakeServer.startAt(port, new FakeServer.Behaviour.Respond(7))) {
            // A write could still go out on the old connection, and then would not be retried.
            client.get("k");
            assertThat(client.put("new", "v").header().revision()).isEqualTo(7);
            // Longer than the longest backoff, so the first write has had a turn.
            assertThatThrownBy(() -> put.get(1, SECONDS)).isInstanceOf(TimeoutException.class);
            assertThat(etcd.puts).hasSize(1);
        }
        assertThatThrownBy(put::join).hasCauseInstanceOf(CallException.OutcomeUnknown.class);
    }

    @Test
    void pinnedViewsShareSessionThatClosesWithClient() throws Exception {
        String first = cluster.startMember();
        try (Client client = builder(first, "127.0.0.1:" + FreePorts.free()).build()) {
            client.pinnedTo(first).put(PUT);
            client.pinnedTo(first).put(PUT);
        }
        assertThat(cluster.puts).containsExactly("1 1 1", "1 2 2");
        assertThat(cluster.closed).containsExactly(1);
    }

    @Test
    void closeDoesNotWaitForHangingServer() throws Exception {
        cluster.closeReplies.add(HANG);
        Client client = builder(cluster.startMember()).timeout(Duration.ofDays(1)).build();
        client.put(PUT);
        client.close();
        assertThatThrownBy(() -> client.put(PUT))
                .isInstanceOf(CallException.Failed.class)
                .hasMessageContaining("the client is closed");
    }

    @Test
    void builderTurnsSessionsOff() throws Exception {
        cluster.putReplies.add(LEADER_CHANGED);
        try (Client client = builder(cluster.startMember()).sessions(false).build()) {
            assertThat(unknownOutcomeOfPut(client)).hasMessage("etcdserver: leader changed");
        }
        assertThat(cluster.puts).containsExactly("plain");
        assertThat(cluster.checks).hasValue(0);
    }
}
