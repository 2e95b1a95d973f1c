package io.jangada.server.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.server.support.TestMember;
import io.jangada.server.tracing.OtlpCollector.Span;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

@Tag("long")
final class TracingTest {
    private static final String PARENT = "00f067aa0ba902b7";
    private static final ByteString SECRET = ByteString.copyFromUtf8("hunter2");
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(SECRET).setValue(SECRET).build();

    @TempDir private Path folder;
    private OtlpCollector collector;

    @BeforeEach
    void startCollector() throws IOException {
        collector = new OtlpCollector();
    }

    @AfterEach
    void stopCollector() {
        collector.close();
    }

    private TestMember start(int samplesPerMillion) throws Exception {
        return TestMember.start(
                folder,
                "--enable-distributed-tracing",
                "--distributed-tracing-address=" + collector.address(),
                "--distributed-tracing-service-name=store",
                "--distributed-tracing-instance-id=a",
                "--distributed-tracing-sampling-rate=" + samplesPerMillion,
                "--bcrypt-cost=4");
    }

    private static String trace(int number) {
        return "%032x".formatted(number);
    }

    private static String traceparent(int trace, boolean sampled) {
        return "00-%s-%s-0%d".formatted(trace(trace), PARENT, sampled ? 1 : 0);
    }

    private static Channel with(TestMember member, String traceparent) {
        Metadata headers = new Metadata();
        Map.of("traceparent", traceparent, "tracestate", "a=hunter2", "baggage", "a=hunter2")
                .forEach((name, value) ->
                        headers.put(
                                Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return ClientInterceptors.intercept(
                member.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void put(Channel channel) {
        assertThat(KVGrpc.newBlockingStub(channel).put(PUT).getHeader().getRevision()).isPositive();
    }

    @Test
    void joinsTheTraceOfACallerThatSamples() throws Exception {
        try (TestMember member = start(0)) {
            put(member.channel());
            put(with(member, traceparent(1, false)));
            put(with(member, "malformed"));
            put(with(member, traceparent(2, true)));
            Span span = collector.awaitSpan(trace(2));
            assertThat(collector.spans).containsExactly(span);
            assertThat(span.parentId()).isEqualTo(PARENT);
            assertThat(span.name()).isEqualTo("etcdserverpb.KV/Put");
            assertThat(span.kind()).as("SPAN_KIND_SERVER").isEqualTo(2);
            assertThat(span.isError()).isFalse();
            assertThat(span.attributes())
                    .isEqualTo(
                            Map.of(
                                    "rpc.system", "grpc",
                                    "rpc.service", "etcdserverpb.KV",
                                    "rpc.method", "Put",
                                    "rpc.grpc.status_code", "0",
                                    "network.peer.address", "127.0.0.1"));
            assertThat(span.resource())
                    .containsEntry("service.name", "store")
                    .containsEntry("service.instance.id", "a");
            assertThat(span.encoded()).doesNotContain("hunter2");

            postJson(member, traceparent(3, true));
            Span json = collector.awaitSpan(trace(3));
            assertThat(json.parentId()).isEqualTo(PARENT);
            assertThat(json.name()).isEqualTo("etcdserverpb.KV/Range");

            member.enableAuth();
            var login = AuthenticateRequest.newBuilder().setName("hunter2").setPassword("hunter2");
            var auth = AuthGrpc.newBlockingStub(with(member, traceparent(4, true)));
            assertThatThrownBy(() -> auth.authenticate(login.build()))
                    .isInstanceOf(StatusRuntimeException.class);
            Span refused = collector.awaitSpan(trace(4));
            assertThat(refused.attributes()).containsEntry("rpc.grpc.status_code", "3");
            assertThat(refused.isError()).isFalse();
            assertThat(refused.encoded()).doesNotContain("hunter2");
        }
    }

    private static void postJson(TestMember member, String traceparent) throws Exception {
        URI range = URI.create("http://127.0.0.1:" + member.address().getPort() + "/v3/kv/range");
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest request =
                    HttpRequest.newBuilder(range)
                            .header("traceparent", traceparent)
                            .POST(HttpRequest.BodyPublishers.ofString("{\"key\": \"aw==\"}"))
                            .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void samplingRateAppliesOnlyOutsideATrace() throws Exception {
        try (TestMember member = start(1_000_000)) {
            put(with(member, traceparent(1, false)));
            put(member.channel());
            put(with(member, traceparent(2, true)));
            collector.awaitSpan(trace(2));
            assertThat(collector.spans).extracting(Span::parentId).containsExactly("", PARENT);
        }
    }

    @Test
    void marksAnUnavailableMemberAsAnError() throws Exception {
        try (TestMember member =
                TestMember.startWithoutQuorum(
                        folder,
                        "--enable-distributed-tracing",
                        "--distributed-tracing-address=" + collector.address())) {
            assertThatThrownBy(() -> put(with(member, traceparent(1, true))))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(collector.awaitSpan(trace(1)).isError()).isTrue();
        }
    }

    @Test
    void spanOfAStreamDoesNotGrowWithItsMessages() throws Exception {
        try (TestMember member = start(0)) {
            for (int events : List.of(1, 50)) {
                var watch =
                        WatchGrpc.newBlockingV2Stub(with(member, traceparent(events, true)))
                                .watch();
                watch.write(
                        WatchRequest.newBuilder()
                                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(SECRET))
                                .build());
                assertThat(watch.read().getCreated()).isTrue();
                for (int i = 0; i < events; i++) {
                    put(member.channel());
                    assertThat(watch.read().getEventsCount()).isOne();
                }
                watch.cancel("the test has seen enough", null);
            }
            Span longer = collector.awaitSpan(trace(50));
            assertThat(longer.attributes()).containsEntry("rpc.grpc.status_code", "1");
            assertThat(longer.encoded()).hasSameSizeAs(collector.awaitSpan(trace(1)).encoded());
        }
    }

    @Test
    void stalledOrAbsentCollectorCostsSpansAndNoCalls() throws Exception {
        collector.gate = new CompletableFuture<>();
        try (TestMember member = start(1_000_000)) {
            put(with(member, traceparent(1, true)));
            collector.awaitSpan(trace(1));
            int calls = Tracing.QUEUED_SPANS_MAX + 3 * Tracing.BATCH_SPANS_MAX;
            var kv = KVGrpc.newFutureStub(member.channel());
            var get = RangeRequest.newBuilder().setKey(SECRET).setSerializable(true).build();
            long startNanos = System.nanoTime();
            for (int i = 0; i < calls; i += 128) {
                for (var range : Stream.generate(() -> kv.range(get)).limit(128).toList()) {
                    assertThat(range.get().getCount()).isOne();
                }
            }
            collector.gate.complete(true);
            // On a busy machine an export times out meanwhile, and the next batch leaves the queue.
            long batches = 1 + (System.nanoTime() - startNanos) / Tracing.EXPORT_TIMEOUT.toNanos();
            Await.until(
                    "the queued spans", () -> collector.spans.size() > Tracing.QUEUED_SPANS_MAX);
            put(with(member, traceparent(2, true)));
            collector.awaitSpan(trace(2));
            assertThat((long) collector.spans.size())
                    .isLessThanOrEqualTo(
                            2 + Tracing.QUEUED_SPANS_MAX + batches * Tracing.BATCH_SPANS_MAX);

            collector.close();
            put(member.channel());
        }
    }
}
