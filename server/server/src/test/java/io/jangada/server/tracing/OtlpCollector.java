package io.jangada.server.tracing;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Receives OTLP over gRPC on loopback, and decodes it by the protocol's field numbers. */
final class OtlpCollector implements AutoCloseable {
    private static final String SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService";

    /**
     * @param encoded every byte of the span, as Latin-1
     */
    record Span(
            String traceId,
            String parentId,
            String name,
            long kind,
            boolean isError,
            Map<String, String> attributes,
            Map<String, String> resource,
            String encoded) {}

    final Queue<Span> spans = new ConcurrentLinkedQueue<>();

    /** Responses wait for it. */
    volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    private final Server server;

    OtlpCollector() throws IOException {
        var any = ProtoUtils.marshaller(Empty.getDefaultInstance());
        var export =
                MethodDescriptor.newBuilder(any, any)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(SERVICE + "/Export")
                        .build();
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(), FreePorts.free()))
                        .addService(
                                ServerServiceDefinition.builder(SERVICE)
                                        .addMethod(export, ServerCalls.asyncUnaryCall(this::export))
                                        .build())
                        .build()
                        .start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    Span awaitSpan(String traceId) {
        Await.until(
                "a span of " + traceId,
                () -> spans.stream().anyMatch(span -> span.traceId.equals(traceId)));
        return spans.stream()
                .filter(span -> span.traceId.equals(traceId))
                .findFirst()
                .orElseThrow();
    }

    private void export(Empty request, StreamObserver<Empty> response) {
        for (UnknownFieldSet resourceSpans : messages(request.getUnknownFields(), 1)) {
            Map<String, String> resource = attributes(messages(resourceSpans, 1).getFirst(), 1);
            for (UnknownFieldSet scopeSpans : messages(resourceSpans, 2)) {
                messages(scopeSpans, 2).forEach(span -> spans.add(decode(span, resource)));
            }
        }
        var _ =
                gate.thenRun(() -> {
                    response.onNext(Empty.getDefaultInstance());
                    response.onCompleted();
                });
    }

    private static Span decode(UnknownFieldSet span, Map<String, String> resource) {
        return new Span(
                HexFormat.of().formatHex(bytes(span, 1).toByteArray()),
                HexFormat.of().formatHex(bytes(span, 4).toByteArray()),
                bytes(span, 5).toStringUtf8(),
                number(span, 6),
                messages(span, 15).stream().anyMatch(status -> number(status, 3) == 2),
                attributes(span, 9),
                resource,
                span.toByteString().toString(StandardCharsets.ISO_8859_1));
    }

    private static Map<String, String> attributes(UnknownFieldSet owner, int field) {
        Map<String, String> all = new HashMap<>();
        for (UnknownFieldSet pair : messages(owner, field)) {
            UnknownFieldSet value = messages(pair, 2).getFirst();
            all.put(
                    bytes(pair, 1).toStringUtf8(),
                    value.hasField(1) ? bytes(value, 1).toStringUtf8() : "" + number(value, 3));
        }
        return all;
    }

    private static long number(UnknownFieldSet owner, int field) {
        return owner.getField(field).getVarintList().stream().findFirst().orElse(0L);
    }

    private static ByteString bytes(UnknownFieldSet owner, int field) {
        return ByteString.copyFrom(owner.getField(field).getLengthDelimitedList());
    }

    private static List<UnknownFieldSet> messages(UnknownFieldSet owner, int field) {
        return owner.getField(field).getLengthDelimitedList().stream()
                .map(OtlpCollector::parse)
                .toList();
    }

    private static UnknownFieldSet parse(ByteString message) {
        try {
            return UnknownFieldSet.parseFrom(message);
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
