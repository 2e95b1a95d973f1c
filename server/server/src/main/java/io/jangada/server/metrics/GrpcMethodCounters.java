package io.jangada.server.metrics;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import com.google.common.base.CaseFormat;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.streaming.MessageBatch;

import java.util.EnumMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/** The call and message counters of one gRPC method. */
final class GrpcMethodCounters implements CallObserver {
    private static final Set<String> KEY_VALUE_METHODS =
            Set.of(
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/Put",
                    "etcdserverpb.KV/DeleteRange",
                    "etcdserverpb.KV/Txn");

    final String labels;
    final boolean isKeyValue;
    final LongAdder started = new LongAdder();
    final LongAdder received = new LongAdder();
    final LongAdder sent = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder bytesSent = new LongAdder();

    /** Uses the default buckets of Prometheus, as etcd does. */
    final DurationHistogram latency =
            DurationHistogram.withBounds(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10);

    /** Filled in the constructor and never changed, so any thread may read it. */
    private final EnumMap<Status.Code, LongAdder> handled = new EnumMap<>(Status.Code.class);

    GrpcMethodCounters(MethodDescriptor<?, ?> method) {
        this.isKeyValue = KEY_VALUE_METHODS.contains(method.getFullMethodName());
        this.labels =
                labels(
                        "grpc_method",
                        String.valueOf(method.getBareMethodName()),
                        "grpc_service",
                        String.valueOf(method.getServiceName()),
                        "grpc_type",
                        type(method.getType()));
        for (Status.Code code : Status.Code.values()) {
            handled.put(code, new LongAdder());
        }
    }

    private static String type(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY, UNKNOWN -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
        };
    }

    @Override
    public void onRequest(Object request) {
        received.increment();
        bytesReceived.add(CallObserver.bytesOf(request));
    }

    @Override
    public void onResponse(Object response) {
        sent.add(response instanceof MessageBatch batch ? batch.messages() : 1);
        bytesSent.add(CallObserver.bytesOf(response));
    }

    @Override
    public void onClosed(Status status) {
        Objects.requireNonNull(handled.get(status.getCode())).increment();
    }

    /** Writes every status code, even at zero, because a rate needs an initial sample. */
    void writeHandled(PrometheusWriter out) {
        handled.forEach((code, count) ->
                out.sample(labels("grpc_code", goName(code)) + "," + labels, count.sum()));
    }

    /** Returns the name of the status code in Go's gRPC library. */
    private static String goName(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default -> CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, code.name());
        };
    }
}
