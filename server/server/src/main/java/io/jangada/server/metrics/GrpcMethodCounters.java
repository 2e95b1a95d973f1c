package io.jangada.server.metrics;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import com.google.common.base.CaseFormat;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.streaming.MessageBatch;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** The counters and durations of one gRPC method. All its calls share this observer. */
public final class GrpcMethodCounters implements CallObserver {
    private static final AsciiString VERSION = AsciiString.cached("client-api-version");
    private static final Set<String> KEY_VALUE_METHODS =
            Set.of(
                    "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/Put",
                    "etcdserverpb.KV/DeleteRange",
                    "etcdserverpb.KV/Txn");

    final String labels;
    final LongAdder started = new LongAdder();
    final LongAdder received = new LongAdder();
    final LongAdder sent = new LongAdder();
    final LongAdder bytesReceived = new LongAdder();
    final LongAdder bytesSent = new LongAdder();

    /** Uses the default buckets of Prometheus, as etcd does. */
    final DurationHistogram latency =
            new DurationHistogram(0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10);

    /** By the value of the status code. */
    private final AtomicLongArray handled = new AtomicLongArray(Status.Code.values().length);

    private final boolean isUnary;
    private final boolean measuresLatency;
    private final ClientVersionCounters versions;

    /** Null unless the method reads or writes keys. */
    private final @Nullable DurationHistogram keyValueLatency;

    /** Null if etcd does not time the method. */
    private final @Nullable Durations durations;

    /** Null unless the method is that of transactions. */
    private final @Nullable Durations readOnlyTxns;

    /** One type of request in {@code etcd_server_request_duration_seconds} of etcd 3.7. */
    private record Durations(String type, DurationHistogram succeeded, DurationHistogram failed) {
        Durations(String type) {
            this(
                    type,
                    DurationHistogram.exponential(0.001, 14),
                    DurationHistogram.exponential(0.001, 14));
        }

        /** As in etcd, a series appears with its first call. */
        void write(boolean success, PrometheusWriter out) {
            DurationHistogram histogram = success ? succeeded : failed;
            if (histogram.totals().counts().stream().anyMatch(count -> count > 0)) {
                out.histogramSamples(
                        labels("success", Boolean.toString(success), "type", type), histogram);
            }
        }
    }

    GrpcMethodCounters(
            MethodDescriptor<?, ?> method,
            boolean measuresLatency,
            ClientVersionCounters versions,
            DurationHistogram keyValueLatency) {
        String type = requestType(method);
        this.isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
        this.measuresLatency = measuresLatency;
        this.versions = versions;
        this.keyValueLatency =
                KEY_VALUE_METHODS.contains(method.getFullMethodName()) ? keyValueLatency : null;
        this.durations = type == null ? null : new Durations(type);
        this.readOnlyTxns = "Txn".equals(type) ? new Durations("ReadonlyTxn") : null;
        this.labels =
                labels(
                        "grpc_method",
                        String.valueOf(method.getBareMethodName()),
                        "grpc_service",
                        String.valueOf(method.getServiceName()),
                        "grpc_type",
                        type(method.getType()));
    }

    /** Returns etcd's label for the method, or null if etcd does not time it. */
    private static @Nullable String requestType(MethodDescriptor<?, ?> method) {
        String name = String.valueOf(method.getBareMethodName());
        if (method.getFullMethodName().startsWith("etcdserverpb.Auth/")) {
            return name.startsWith("Auth") ? name : "Auth" + name;
        }
        return switch (method.getFullMethodName()) {
            case "etcdserverpb.Lease/LeaseGrant",
                    "etcdserverpb.Lease/LeaseRevoke",
                    "etcdserverpb.Maintenance/Alarm" ->
                    name;
            case "etcdserverpb.KV/Compact" -> "Compaction";
            default -> KEY_VALUE_METHODS.contains(method.getFullMethodName()) ? name : null;
        };
    }

    private static String type(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY, UNKNOWN -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
        };
    }

    /** Counts a call from its start to its status. */
    public void start(CallContext call) {
        started.increment();
        versions.count(call.headers().getLast(VERSION), isUnary);
        call.observe(this);
        if (readOnlyTxns != null) {
            call.observe(new TxnTimer());
        }
    }

    @Override
    public void onRequest(Object request) {
        countRequest(CallObserver.bytesOf(request));
    }

    /** Counts a request that has no protobuf object. */
    public void countRequest(int bytes) {
        received.increment();
        bytesReceived.add(bytes);
    }

    @Override
    public void onResponse(Object response) {
        sent.add(response instanceof MessageBatch batch ? batch.messages() : 1);
        bytesSent.add(CallObserver.bytesOf(response));
    }

    @Override
    public void onClosed(Status status, long elapsedNanos) {
        handled.incrementAndGet(status.getCode().value());
        if (durations != null && readOnlyTxns == null) {
            (status.isOk() ? durations.succeeded : durations.failed).record(elapsedNanos);
        }
        if (measuresLatency) {
            latency.record(elapsedNanos);
        }
        if (keyValueLatency != null) {
            keyValueLatency.record(elapsedNanos);
        }
    }

    /** Only the request tells the type under which a transaction is timed. */
    private final class TxnTimer implements CallObserver {
        private volatile boolean isReadOnly;

        @Override
        public void onRequest(Object request) {
            isReadOnly =
                    request instanceof TxnRequest txn
                            && hasOnlyRanges(txn.getSuccessList())
                            && hasOnlyRanges(txn.getFailureList());
        }

        @Override
        public void onClosed(Status status, long elapsedNanos) {
            Durations ofType = Objects.requireNonNull(isReadOnly ? readOnlyTxns : durations);
            (status.isOk() ? ofType.succeeded : ofType.failed).record(elapsedNanos);
        }

        /** etcd counts a nested transaction as a write, whatever it contains. */
        private static boolean hasOnlyRanges(List<RequestOp> branch) {
            return branch.stream().allMatch(RequestOp::hasRequestRange);
        }
    }

    void writeDurations(PrometheusWriter out) {
        Stream.of(readOnlyTxns, durations)
                .filter(Objects::nonNull)
                .forEach(ofType -> {
                    ofType.write(/* success= */ false, out);
                    ofType.write(/* success= */ true, out);
                });
    }

    /** Writes every status code, even at zero, because a rate needs an initial sample. */
    void writeHandled(PrometheusWriter out) {
        for (Status.Code code : Status.Code.values()) {
            out.sample(labels("grpc_code", goName(code)) + "," + labels, handled.get(code.value()));
        }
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
