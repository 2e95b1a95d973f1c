package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.Compare.CompareResult;
import io.jangada.api.etcdserverpb.Compare.CompareTarget;
import io.jangada.api.etcdserverpb.RequestOp.RequestCase;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.client.Compare.Property;
import io.jangada.client.Compare.Relation;
import io.jangada.client.internal.Endpoint;
import io.jangada.client.testing.FakeServer;
import io.jangada.client.testing.FakeServer.Behaviour.Hang;
import io.jangada.client.testing.FakeServer.Behaviour.Reject;
import io.jangada.client.testing.FakeServer.Behaviour.Respond;
import io.jangada.client.testing.FakeServer.Behaviour.RespondThenFail;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Timeouts;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;

/** Tests the client's calls, retries and errors over real connections to fake servers. */
final class ClientTest {

    private static final Respond SUCCESS = new Respond(1);
    private static final Reject LEADER_CHANGED =
            new Reject(Status.UNAVAILABLE.withDescription("etcdserver: leader changed"));

    /** Uses a long timeout for slow machines. Tests that depend on time set their own. */
    private static Client client(String... endpoints) {
        return Client.builder()
                .endpoints(List.of(endpoints))
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    @Test
    void putSendsEveryFieldAndReturnsRevision() throws Exception {
        try (FakeServer server = FakeServer.start(new Respond(42));
                Client client = client(server.endpoint())) {
            Result.Put result = client.put(Operation.Put.of("k", "v").lease(7).withPrevious());
            assertThat(result.header().revision()).isEqualTo(42);
            assertThat(result.previous()).isEmpty();
            assertThat(server.puts).hasSize(1);
            var request = server.puts.getFirst();
            assertThat(request.getKey().toStringUtf8()).isEqualTo("k");
            assertThat(request.getValue().toStringUtf8()).isEqualTo("v");
            assertThat(request.getLease()).isEqualTo(7);
            assertThat(request.getPrevKv()).isTrue();
        }
    }

    @Test
    void readFailsOverFromUnavailableServer() throws Exception {
        try (FakeServer unavailable = FakeServer.start(LEADER_CHANGED);
                FakeServer healthy = FakeServer.start(SUCCESS);
                Client client = client(unavailable.endpoint(), healthy.endpoint())) {
            for (int i = 0; i < 20; i++) {
                assertThat(client.get("k")).isEmpty();
            }
            assertThat(healthy.ranges).hasSize(20);
            assertThat(unavailable.ranges).isNotEmpty().hasSizeLessThan(10);
        }
    }

    @Test
    void sentWriteIsNotRetriedAndHasUnknownOutcome() throws Exception {
        try (FakeServer one = FakeServer.start(LEADER_CHANGED);
                FakeServer two = FakeServer.start(LEADER_CHANGED);
                Client client = client(one.endpoint(), two.endpoint())) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(CallException.OutcomeUnknown.class)
                    .hasMessage("etcdserver: leader changed");
            assertThat(one.puts.size() + two.puts.size()).isEqualTo(1);
        }
    }

    @Test
    void writeFailsOverFromServerThatIsDown() throws Exception {
        try (FakeServer healthy = FakeServer.start(SUCCESS);
                Client client = client("127.0.0.1:" + FreePorts.free(), healthy.endpoint())) {
            for (int i = 0; i < 20; i++) {
                client.put("k", "v");
            }
            assertThat(healthy.puts).hasSize(20);
        }
    }

    @Test
    void writeIsRetriedUntilServerStarts() throws Exception {
        int port = FreePorts.free();
        try (Client client = client("127.0.0.1:" + port)) {
            CompletableFuture<Result.Put> put = client.async().put(Operation.Put.of("k", "v"));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofMillis(300)).put("k", "w"))
                    .isInstanceOfAny(CallException.Failed.class, CallException.TimedOut.class)
                    .hasMessageStartingWith("127.0.0.1:" + port);
            try (FakeServer restarted = FakeServer.startAt(port, SUCCESS)) {
                put.get(60, SECONDS);
                assertThat(restarted.puts).hasSize(1);
            }
        }
    }

    /** Left to itself, gRPC backs off so far that it connects only eight times in a minute. */
    @Test
    void reconnectsWithRetryPolicyBackoff() throws Exception {
        CountDownLatch connections = new CountDownLatch(12);
        try (ServerSocket closingListener =
                        new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                Client client = client("127.0.0.1:" + closingListener.getLocalPort())) {
            Thread.ofVirtual()
                    .start(() -> {
                        while (!closingListener.isClosed()) {
                            try {
                                closingListener.accept().close();
                                connections.countDown();
                            } catch (IOException closed) {
                                return;
                            }
                        }
                    });
            long startNanos = System.nanoTime();
            var put = client.async().put(Operation.Put.of("k", "v"));
            assertThat(connections.await(60, SECONDS)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .as("the client pauses between attempts")
                    .isGreaterThan(Duration.ofMillis(500));
            put.cancel(true);
        }
    }

    @Test
    void rejectionKeepsServerMessage() throws Exception {
        Status compacted =
                Status.OUT_OF_RANGE.withDescription(
                        "etcdserver: mvcc: required revision has been compacted");
        try (FakeServer server = FakeServer.start(new Reject(compacted));
                Client client = client(server.endpoint())) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(CallException.Failed.class)
                    .hasMessage("etcdserver: mvcc: required revision has been compacted")
                    .extracting(e -> ((CallException) e).code())
                    .isEqualTo("OUT_OF_RANGE");
        }
    }

    @Test
    void throwsNotLeaderException() throws Exception {
        Status status = Status.FAILED_PRECONDITION.withDescription("etcdserver: not leader");
        try (FakeServer server = FakeServer.start(new Reject(status));
                Client client = client(server.endpoint())) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(CallException.NotLeader.class);
        }
    }

    @Test
    void deadlineIsTimedOutForReadAndOutcomeUnknownForWrite() throws Exception {
        Timeouts.shortThenGenerous(Duration.ofSeconds(3), ClientTest::assertOutcomesAtDeadline);
    }

    private static void assertOutcomesAtDeadline(Duration timeout) throws Exception {
        try (FakeServer server = FakeServer.start(new Hang());
                Client client = client(server.endpoint())) {
            Client shortTimeout = client.withTimeout(timeout);

            assertThatThrownBy(() -> shortTimeout.get("k"))
                    .isInstanceOf(CallException.TimedOut.class);
            assertThatThrownBy(() -> shortTimeout.put("k", "v"))
                    .isInstanceOf(CallException.OutcomeUnknown.class)
                    .extracting(e -> ((CallException) e).code())
                    .isEqualTo("DEADLINE_EXCEEDED");
            assertThat(server.puts).hasSize(1);
        }
    }

    @Test
    void readFailsOverFromHangingServer() throws Exception {
        try (FakeServer hanging = FakeServer.start(new Hang());
                FakeServer healthy = FakeServer.start(SUCCESS);
                Client client = client(hanging.endpoint(), healthy.endpoint())) {
            client.get("a");
            client.get("b");
            assertThat(healthy.ranges).hasSize(2);
            assertThat(hanging.ranges).hasSizeBetween(1, 2);
        }
    }

    @Test
    void writeHasUnknownOutcomeWhenConnectionDrops() throws Exception {
        FakeServer server = FakeServer.start(new Hang());
        try (Client client = client(server.endpoint())) {
            CompletableFuture<Result.Put> put = client.async().put(Operation.Put.of("k", "v"));
            assertThat(server.requestReceived.await(60, SECONDS)).isTrue();
            server.close();
            assertThatThrownBy(() -> put.get(60, SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(CallException.OutcomeUnknown.class);
        }
    }

    @Test
    void cancellingTheFutureCancelsTheCall() throws Exception {
        try (FakeServer server = FakeServer.start(new Hang());
                Client client = client(server.endpoint())) {
            CompletableFuture<Result.Put> put = client.async().put(Operation.Put.of("k", "v"));
            assertThat(server.requestReceived.await(60, SECONDS)).isTrue();
            put.cancel(true);
            assertThat(server.cancelled.await(20, SECONDS))
                    .as("cancelled before its deadline")
                    .isTrue();
        }
    }

    @Test
    void closedClientFailsImmediately() throws Exception {
        Client client = client("127.0.0.1:" + FreePorts.free());
        client.close();
        assertThatThrownBy(() -> client.put("k", "v"))
                .isInstanceOf(CallException.Failed.class)
                .hasMessageContaining("the client is closed");
    }

    @Test
    void ignoresResponseFollowedByErrorStatus() throws Exception {
        try (FakeServer server = FakeServer.start(new RespondThenFail());
                Client client = client(server.endpoint())) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOf(CallException.OutcomeUnknown.class);
        }
    }

    @Test
    void malformedResponseHasUnknownOutcome() throws Exception {
        try (FakeServer server = FakeServer.start(SUCCESS);
                Client client = client(server.endpoint())) {
            server.emptyResults = 1;
            assertThatThrownBy(
                            () -> client.txn(Operation.Txn.when().then(Operation.Put.of("k", "v"))))
                    .isInstanceOf(CallException.OutcomeUnknown.class)
                    .hasMessageContaining("an empty result");
        }
    }

    @Test
    void statusGoesToTheNamedServerOnly() throws Exception {
        try (FakeServer server = FakeServer.start(SUCCESS);
                Client client = client(server.endpoint(), "127.0.0.1:1")) {
            assertThatThrownBy(() -> client.status(server.endpoint()))
                    .isInstanceOf(CallException.Failed.class)
                    .extracting(e -> ((CallException) e).code())
                    .isEqualTo("UNIMPLEMENTED");
            assertThatThrownBy(() -> client.status("127.0.0.1:2"))
                    .hasMessage("127.0.0.1:2 is not an endpoint of this client");
        }
    }

    @Test
    void txnSendsAllComparesAndOperations() throws Exception {
        try (FakeServer server = FakeServer.start(SUCCESS);
                Client client = client(server.endpoint())) {
            client.txn(
                    Operation.Txn.when(
                                    Compare.absent("a"),
                                    Compare.value("b", Relation.LESS, "x"),
                                    Compare.number("c", Property.LEASE, Relation.GREATER, 9))
                            .then(
                                    Operation.Put.of("a", "1"),
                                    Operation.Get.of(Range.prefix("p")).limit(3).atRevision(5),
                                    Operation.Txn.when().then(Operation.Put.of("n", "2")))
                            .otherwise(Operation.Delete.of(Range.between("d", "e"))));
            TxnRequest txn = server.txns.getFirst();
            assertThat(txn.getCompareList())
                    .extracting(c -> c.getTarget() + " " + c.getResult())
                    .containsExactly(
                            CompareTarget.CREATE + " " + CompareResult.EQUAL,
                            CompareTarget.VALUE + " " + CompareResult.LESS,
                            CompareTarget.LEASE + " " + CompareResult.GREATER);
            assertThat(txn.getCompare(2).getLease()).isEqualTo(9);
            assertThat(txn.getSuccessList())
                    .extracting(part -> part.getRequestCase())
                    .containsExactly(
                            RequestCase.REQUEST_PUT,
                            RequestCase.REQUEST_RANGE,
                            RequestCase.REQUEST_TXN);
            assertThat(txn.getSuccess(1).getRequestRange().getRangeEnd().toStringUtf8())
                    .isEqualTo("q");
            assertThat(txn.getFailure(0).getRequestDeleteRange().getRangeEnd().toStringUtf8())
                    .isEqualTo("e");
        }
    }

    @Test
    void prefixEndsAtTheNextPossibleKey() {
        byte[] high = {'a', (byte) 0xff, (byte) 0xff};
        byte[] highest = {(byte) 0xff};
        ByteString zero = ByteString.copyFrom(new byte[] {0});
        assertThat(Range.prefix("ab").end()).isEqualTo(ByteString.copyFromUtf8("ac"));
        assertThat(Range.prefix(ByteString.copyFrom(high)).end())
                .isEqualTo(ByteString.copyFromUtf8("b"));
        assertThat(Range.prefix(ByteString.copyFrom(highest)).end()).isEqualTo(zero);
        assertThat(Range.prefix("")).isEqualTo(new Range(zero, zero));
    }

    @Test
    void parsesAndValidatesEndpoints() {
        assertThat(List.of("h:1", "http://h:1", "http://h:1/", " h:1 "))
                .allSatisfy(text -> {
                    Endpoint endpoint = Endpoint.parse(text);
                    assertThat(endpoint.host()).isEqualTo("h");
                    assertThat(endpoint.port()).isEqualTo(1);
                });
        assertThat(Endpoint.parse("h").port()).isEqualTo(2379);
        assertThat(Endpoint.parse("[::1]:5").host()).isEqualTo("[::1]");
        assertThat(Endpoint.parse("[::1]").port()).isEqualTo(2379);
        assertThatThrownBy(() -> Endpoint.parse("h:x")).hasMessageContaining("\"x\" is not a port");
        assertThatThrownBy(() -> Endpoint.parse("h:0")).hasMessageContaining("\"0\" is not a port");
        assertThatThrownBy(() -> Endpoint.parse("http://")).hasMessageContaining("no host");
        assertThat(Endpoint.parse(":5").host()).isEqualTo("localhost");
        assertThat(Endpoint.parse("HTTP://user@h:1/v3?q").authority()).isEqualTo("h:1");
        assertThat(Endpoint.parse("etcd_1:5").authority()).isEqualTo("etcd_1");
        assertThat(Endpoint.parse("http://[fe80::1%25br-0]:5").host()).isEqualTo("[fe80::1%br-0]");
        assertThat(Endpoint.parse("[fe80::1%br-0]:5").authority()).isEqualTo("[fe80::1]:5");
        assertThat(Endpoint.parse("unix:///a%20b+c").socketPath()).isEqualTo("/a b+c");
        assertThat(Endpoint.parse("unix:5").socketPath()).isNull();
        assertThat(Endpoint.parse("unix://h:5").socketPath()).isEqualTo("h:5");
        assertThat(Endpoint.parse("unix:run/etcd.sock").socketPath()).isEqualTo("run/etcd.sock");
        assertThat(Endpoint.parse("unixs:///run/h:5").authority()).isEqualTo("h");
        assertThatThrownBy(() -> Endpoint.parse("unix://")).hasMessageContaining("no socket file");
        assertThat(Endpoint.parse("https://h:1").scheme()).isEqualTo(Endpoint.Scheme.HTTPS);
        assertThatThrownBy(() -> Client.connect()).hasMessage("at least one endpoint is required");
    }
}
