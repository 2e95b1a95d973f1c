package io.jangada.server.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.api.etcdserverpb.RangeStreamResponse;
import io.jangada.api.mvccpb.KeyValue;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.encoding.Field;
import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.HttpServer;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Key;
import io.jangada.kv.Value;
import io.jangada.server.etcd.rpc.PairField;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Sends streamed messages along each transport. A request's limit is the number of pairs, and its
 * revision is the pair that cannot be loaded.
 */
@Tag("long")
final class StreamedMessageTest {
    private static final byte[] VALUE = Value.of("v".repeat(50_000)).array();
    private static final Field KVS =
            new Field(RangeResponse.getDescriptor(), RangeResponse.KVS_FIELD_NUMBER);
    private static final Field CHUNK = new Field(RangeStreamResponse.getDescriptor(), 1);
    private static final ExecutorService ENCODERS = Executors.newCachedThreadPool();
    private static final Semaphore RELEASED = new Semaphore(0);
    private static final AtomicInteger LOADED = new AtomicInteger();

    private static HttpServer server;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ManagedChannel channel;

    @BeforeAll
    static void startServer() {
        server =
                TestHttpServer.start(
                        TestHttpServer.methodsOf(new PairService()).stream()
                                .map(method ->
                                        method.withChecks(call -> {
                                            call.startDeadline();
                                            call.serve();
                                        }))
                                .toList());
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void connect() {
        RELEASED.drainPermits();
        LOADED.set(0);
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", TestHttpServer.port(server))
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
        http.shutdownNow();
    }

    private KVGrpc.KVBlockingStub stub() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private static RangeRequest request(int pairs, int failing) {
        return RangeRequest.newBuilder().setLimit(pairs).setRevision(failing).build();
    }

    private HttpRequest.Builder json(String path, String body) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + TestHttpServer.port(server) + path))
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    private static void awaitRelease() throws InterruptedException {
        assertThat(RELEASED.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void grpcClientReceivesOneMessage() throws Exception {
        assertThat(stub().range(request(20, 0))).isEqualTo(whole(20));
        awaitRelease();
    }

    @Test
    void compressedRequestGetsItsResponse() throws Exception {
        assertThat(stub().withCompression("gzip").range(request(20, 0))).isEqualTo(whole(20));
        awaitRelease();
    }

    @Test
    void faultInTheMiddleEndsOnlyThatCall() throws Exception {
        KVGrpc.KVBlockingStub kv = stub();
        assertThatThrownBy(() -> kv.range(request(20, 10)))
                .hasMessage("UNAVAILABLE: cannot load 10");
        awaitRelease();
        assertThat(kv.range(request(5, 0))).isEqualTo(whole(5));
        awaitRelease();
    }

    @Test
    void streamKeepsTheOrderOfWholeAndStreamedMessages() throws Exception {
        List<RangeResponse> received = new ArrayList<>();
        stub().rangeStream(request(9, 0))
                .forEachRemaining(chunk -> received.add(chunk.getRangeResponse()));
        assertThat(received).containsExactly(whole(1), whole(9), whole(2), whole(9));
        awaitRelease();
        awaitRelease();
    }

    @Test
    void jsonIsTheTextOfTheWholeMessage() throws Exception {
        HttpResponse<String> response =
                http.send(
                        json("/v3/kv/range", "{\"limit\":20}").build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.body()).isEqualTo(JsonFieldWriter.PRINTER.print(whole(20)));
        awaitRelease();
    }

    @Test
    void webSocketReceivesOneMessage() throws Exception {
        CompletableFuture<String> message = new CompletableFuture<>();
        WebSocket.Listener listener =
                new WebSocket.Listener() {
                    private final StringBuilder text = new StringBuilder();

                    @Override
                    public CompletionStage<?> onText(
                            WebSocket socket, CharSequence part, boolean last) {
                        text.append(part);
                        if (last) {
                            message.complete(text.toString());
                        }
                        socket.request(1);
                        return CompletableFuture.completedFuture(last);
                    }
                };
        URI uri = URI.create("ws://127.0.0.1:" + TestHttpServer.port(server) + "/v3/kv/range");
        WebSocket socket = http.newWebSocketBuilder().buildAsync(uri, listener).join();
        socket.sendText("{\"limit\":20}", true).join();
        assertThat(message.get(1, TimeUnit.MINUTES))
                .isEqualTo(JsonFieldWriter.PRINTER.print(whole(20)));
        awaitRelease();
    }

    @Test
    void jsonFaultBeforeTheFirstPieceIsAnErrorResponse() throws Exception {
        HttpResponse<String> response =
                http.send(
                        json("/v3/kv/range", "{\"limit\":20,\"revision\":1}").build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("cannot load 1");
        awaitRelease();
    }

    @Test
    void jsonFaultInTheMiddleBreaksTheResponse() throws Exception {
        HttpRequest request = json("/v3/kv/range", "{\"limit\":20,\"revision\":10}").build();
        assertThatThrownBy(() -> http.send(request, HttpResponse.BodyHandlers.ofString()))
                .isInstanceOf(IOException.class);
        awaitRelease();
    }

    @Test
    void deadlineReleasesTheSourceOfAClientThatDoesNotRead() throws Exception {
        HttpRequest request =
                json("/v3/kv/range", "{\"limit\":30000}").header("grpc-timeout", "1S").build();
        try (InputStream _ = http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body()) {
            awaitRelease();
            assertThat(LOADED.get()).as("pairs loaded for the socket's buffers").isLessThan(1000);
        }
    }

    @Test
    void disconnectReleasesTheSource() throws Exception {
        HttpRequest request = json("/v3/kv/range", "{\"limit\":30000}").build();
        http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body().close();
        awaitRelease();
        assertThat(LOADED.get()).isLessThan(1000);
    }

    private static KeyValue pair(int index) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + index))
                .setValue(ByteString.copyFrom(VALUE))
                .build();
    }

    private static RangeResponse whole(int pairs) {
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(pairs);
        for (int i = 0; i < pairs; i++) {
            response.addKvs(pair(i));
        }
        return response.build();
    }

    private static MessagePart load(int index, long failing) {
        LOADED.incrementAndGet();
        if (index > 0 && index == failing) {
            throw new IllegalStateException("cannot load " + index);
        }
        return part(index);
    }

    private static MessagePart part(int index) {
        return new PairField(
                KVS,
                new io.jangada.kv.KeyValue(Key.of("k" + index), 0, 0, 0, Value.wrap(VALUE), 0));
    }

    private static final class PairService extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
            StreamedMessage message = streamed(addPairs(new MessageLayout(), request));
            message.adaptTo(CallContext.current().memory());
            send(message, out);
            out.onCompleted();
        }

        @Override
        public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> out) {
            for (int pairs = 1; pairs <= 2; pairs++) {
                out.onNext(RangeStreamResponse.newBuilder().setRangeResponse(whole(pairs)).build());
                MessageLayout layout = new MessageLayout();
                send(streamed(layout.addMessage(CHUNK, () -> addPairs(layout, request))), out);
            }
            out.onCompleted();
        }

        @SuppressWarnings("unchecked") // A call takes every kind of message.
        private static void send(StreamedMessage message, StreamObserver<?> out) {
            ((StreamObserver<Object>) out).onNext(message);
        }

        private static MessageLayout addPairs(MessageLayout layout, RangeRequest request) {
            int count = (int) request.getLimit();
            long bytes = IntStream.range(0, count).mapToLong(i -> part(i).bytes()).sum();
            return layout.addMeasured(
                            count, i -> load(i, request.getRevision()), bytes, VALUE.length)
                    .addFields(RangeResponse.newBuilder().setCount(count).build());
        }

        private static StreamedMessage streamed(MessageLayout layout) {
            return new StreamedMessage(
                    layout,
                    ENCODERS,
                    fault -> Status.UNAVAILABLE.withDescription(fault.getMessage()),
                    RELEASED::release);
        }
    }
}
