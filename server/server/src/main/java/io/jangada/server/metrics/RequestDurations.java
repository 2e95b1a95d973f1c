package io.jangada.server.metrics;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.call.CallObserver;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/** The histogram {@code etcd_server_request_duration_seconds} of etcd 3.7. Thread-safe. */
final class RequestDurations {
    private record Series(DurationHistogram succeeded, DurationHistogram failed) {}

    private final Map<String, Series> byType = new ConcurrentSkipListMap<>();
    private final Series readOnlyTxns = seriesOf("ReadonlyTxn");

    /**
     * Supplies the observer of a call that starts: {@code counters}, with a timer if etcd has one.
     */
    Supplier<CallObserver> timed(MethodDescriptor<?, ?> method, GrpcMethodCounters counters) {
        String type = typeOf(method);
        if (type == null) {
            return () -> counters;
        }
        Series series = seriesOf(type);
        return () -> new TimedCall(counters, series);
    }

    /** Returns etcd's label for the method, or null if etcd does not time it. */
    private static @Nullable String typeOf(MethodDescriptor<?, ?> method) {
        String name = String.valueOf(method.getBareMethodName());
        if (method.getFullMethodName().startsWith("etcdserverpb.Auth/")) {
            return name.startsWith("Auth") ? name : "Auth" + name;
        }
        return switch (method.getFullMethodName()) {
            case "etcdserverpb.KV/Range",
                    "etcdserverpb.KV/Put",
                    "etcdserverpb.KV/DeleteRange",
                    "etcdserverpb.KV/Txn",
                    "etcdserverpb.Lease/LeaseGrant",
                    "etcdserverpb.Lease/LeaseRevoke",
                    "etcdserverpb.Maintenance/Alarm" ->
                    name;
            case "etcdserverpb.KV/Compact" -> "Compaction";
            default -> null;
        };
    }

    private Series seriesOf(String type) {
        return byType.computeIfAbsent(type, _ -> new Series(newHistogram(), newHistogram()));
    }

    private static DurationHistogram newHistogram() {
        return DurationHistogram.exponential(0.001, 14);
    }

    /** As in etcd, a series appears with its first call. */
    void write(PrometheusWriter out) {
        out.beginHistogram(
                "etcd_server_request_duration_seconds",
                "Time from the start of a call to its status, by the type of its request.");
        byType.forEach((type, series) -> {
            write(out, labels("success", "false", "type", type), series.failed);
            write(out, labels("success", "true", "type", type), series.succeeded);
        });
    }

    private static void write(PrometheusWriter out, String labels, DurationHistogram histogram) {
        if (histogram.totals().counts().stream().anyMatch(count -> count > 0)) {
            out.histogramSamples(labels, histogram);
        }
    }

    private static boolean isReadOnly(TxnRequest txn) {
        return hasOnlyRanges(txn.getSuccessList()) && hasOnlyRanges(txn.getFailureList());
    }

    /** etcd counts a nested transaction as a write, whatever it contains. */
    private static boolean hasOnlyRanges(List<RequestOp> branch) {
        for (RequestOp operation : branch) {
            if (!operation.hasRequestRange()) {
                return false;
            }
        }
        return true;
    }

    /** Wraps the method's counters, which saves each call the pair that would join the two. */
    private final class TimedCall implements CallObserver {
        private final long startNanos = System.nanoTime();
        private final GrpcMethodCounters counters;
        private volatile Series series;

        TimedCall(GrpcMethodCounters counters, Series series) {
            this.counters = counters;
            this.series = series;
        }

        @Override
        public void onRequest(Object request) {
            counters.onRequest(request);
            if (request instanceof TxnRequest txn && isReadOnly(txn)) {
                series = readOnlyTxns;
            }
        }

        @Override
        public void onResponse(Object response) {
            counters.onResponse(response);
        }

        @Override
        public void onClosed(Status status) {
            counters.onClosed(status);
            (status.isOk() ? series.succeeded : series.failed)
                    .record(System.nanoTime() - startNanos);
        }
    }
}
