package io.jangada.server.metrics;

import io.grpc.MethodDescriptor;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Counts calls, messages and bytes under etcd's metric names. */
public final class GrpcMetrics {
    private final boolean measuresLatency;
    private final Map<String, GrpcMethodCounters> methods = new TreeMap<>();
    private final ClientVersionCounters versions = new ClientVersionCounters();

    /** From 0.125 ms to 16 s. */
    private final DurationHistogram keyValueLatency = DurationHistogram.exponential(0.000_125, 18);

    /**
     * Creates the counters of every method in advance.
     *
     * @param allMethods all methods whose calls are counted
     * @param measuresLatency whether to measure the latency of calls too
     */
    public GrpcMetrics(
            Collection<? extends MethodDescriptor<?, ?>> allMethods, boolean measuresLatency) {
        this.measuresLatency = measuresLatency;
        for (MethodDescriptor<?, ?> method : allMethods) {
            methods.put(
                    method.getFullMethodName(),
                    new GrpcMethodCounters(method, measuresLatency, versions, keyValueLatency));
        }
    }

    public GrpcMethodCounters countersOf(MethodDescriptor<?, ?> method) {
        return Objects.requireNonNull(methods.get(method.getFullMethodName()));
    }

    /** Returns how many calls of {@code method} have started. */
    public long startedCalls(MethodDescriptor<?, ?> method) {
        return countersOf(method).started.sum();
    }

    /** Returns the latency of ranges, puts, deletes and transactions together, for the console. */
    public DurationHistogram keyValueLatency() {
        return keyValueLatency;
    }

    /** Writes all counters to {@code out}. */
    public void write(PrometheusWriter out) {
        versions.write(out);
        out.beginHistogram(
                "etcd_server_request_duration_seconds",
                "Time from the start of a call to its status, by the type of its request.");
        methods.values().forEach(counts -> counts.writeDurations(out));
        out.counter(
                "etcd_network_client_grpc_received_bytes_total",
                "The total number of bytes received from grpc clients.",
                methods.values().stream().mapToLong(counts -> counts.bytesReceived.sum()).sum());
        out.counter(
                "etcd_network_client_grpc_sent_bytes_total",
                "The total number of bytes sent to grpc clients.",
                methods.values().stream().mapToLong(counts -> counts.bytesSent.sum()).sum());
        write(
                "grpc_server_started_total",
                "Total number of RPCs started on the server.",
                counts -> counts.started,
                out);
        out.beginCounter(
                "grpc_server_handled_total",
                "Total number of RPCs completed on the server, regardless of success or failure.");
        methods.values().forEach(counts -> counts.writeHandled(out));
        write(
                "grpc_server_msg_received_total",
                "Total number of RPC stream messages received on the server.",
                counts -> counts.received,
                out);
        write(
                "grpc_server_msg_sent_total",
                "Total number of gRPC stream messages sent by the server.",
                counts -> counts.sent,
                out);
        if (measuresLatency) {
            out.beginHistogram(
                    "grpc_server_handling_seconds",
                    "Histogram of response latency (seconds) of gRPC that had been"
                            + " application-level handled by the server.");
            methods.values().forEach(counts -> out.histogramSamples(counts.labels, counts.latency));
        }
    }

    private void write(
            String name,
            String help,
            Function<GrpcMethodCounters, LongAdder> count,
            PrometheusWriter out) {
        out.beginCounter(name, help);
        methods.values().forEach(counts -> out.sample(counts.labels, count.apply(counts).sum()));
    }
}
