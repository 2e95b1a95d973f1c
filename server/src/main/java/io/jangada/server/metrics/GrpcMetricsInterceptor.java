package io.jangada.server.metrics;

import com.google.protobuf.MessageLite;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** A gRPC interceptor that counts calls, messages and bytes under etcd's metric names. */
public final class GrpcMetricsInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    private final boolean measuresLatency;
    private final Map<String, GrpcMethodCounters> methods = new HashMap<>();
    private final ClientVersionCounters versions = new ClientVersionCounters();
    private final LongAdder bytesReceived = new LongAdder();
    private final LongAdder bytesSent = new LongAdder();
    private final OnDemandLatency keyValueLatency = new OnDemandLatency(System::nanoTime);

    /**
     * Creates the counters of every method in advance.
     *
     * @param allMethods all methods whose calls pass through this interceptor
     * @param measuresLatency whether to measure the latency of calls too
     */
    public GrpcMetricsInterceptor(
            Collection<? extends MethodDescriptor<?, ?>> allMethods, boolean measuresLatency) {
        this.measuresLatency = measuresLatency;
        for (MethodDescriptor<?, ?> method : allMethods) {
            methods.put(method.getFullMethodName(), new GrpcMethodCounters(method));
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        GrpcMethodCounters counts = Objects.requireNonNull(methods.get(method.getFullMethodName()));
        counts.started.increment();
        versions.count(metadata.get(VERSION), method.getType() == MethodType.UNARY);
        CountingCall<Q, A> counted = new CountingCall<>(call, counts);
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, metadata)) {
            @Override
            public void onMessage(Q message) {
                counts.received.increment();
                bytesReceived.add(bytes(message));
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                counted.finish(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    /** Returns how many calls of {@code method} have started. */
    public long startedCalls(MethodDescriptor<?, ?> method) {
        return Objects.requireNonNull(methods.get(method.getFullMethodName())).started.sum();
    }

    /** Returns the latency of ranges, puts, deletes and transactions together, for the console. */
    public OnDemandLatency keyValueLatency() {
        return keyValueLatency;
    }

    private static int bytes(Object message) {
        return switch (message) {
            case MessageLite one -> one.getSerializedSize();
            case MessageBatch batch -> batch.bytes();
            case StreamedMessage streamed -> streamed.bytes();
            default -> 0;
        };
    }

    private final class CountingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final GrpcMethodCounters counts;
        private final boolean measuredOnDemand;
        private final long startNanos;
        private boolean finished;

        private CountingCall(ServerCall<Q, A> call, GrpcMethodCounters counts) {
            super(call);
            this.counts = counts;
            this.measuredOnDemand = counts.isKeyValue && keyValueLatency.isMeasuring();
            this.startNanos = measuresLatency || measuredOnDemand ? System.nanoTime() : 0;
        }

        @Override
        public void sendMessage(A message) {
            counts.sent.add(message instanceof MessageBatch batch ? batch.messages() : 1);
            bytesSent.add(bytes(message));
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finish(status.getCode());
            super.close(status, trailers);
        }

        /**
         * Counts the call once. The response and the client's cancellation may come from two
         * threads.
         */
        private void finish(Status.Code code) {
            synchronized (this) {
                if (finished) {
                    return;
                }
                finished = true;
            }
            counts.recordHandled(code);
            if (measuresLatency) {
                counts.latency.record(System.nanoTime() - startNanos);
            }
            if (measuredOnDemand) {
                keyValueLatency.record(System.nanoTime() - startNanos);
            }
        }
    }

    /** Writes all counters to {@code out}. */
    public void write(PrometheusWriter out) {
        versions.write(out);
        out.counter(
                "etcd_network_client_grpc_received_bytes_total",
                "The total number of bytes received from grpc clients.",
                bytesReceived.sum());
        out.counter(
                "etcd_network_client_grpc_sent_bytes_total",
                "The total number of bytes sent to grpc clients.",
                bytesSent.sum());
        write(
                "grpc_server_started_total",
                "Total number of RPCs started on the server.",
                counts -> counts.started,
                out);
        out.beginCounter(
                "grpc_server_handled_total",
                "Total number of RPCs completed on the server, regardless of success or failure.");
        sorted().forEach(counts -> counts.writeHandled(out));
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
            sorted().forEach(counts -> out.histogramSamples(counts.labels, counts.latency));
        }
    }

    private void write(
            String name,
            String help,
            Function<GrpcMethodCounters, LongAdder> count,
            PrometheusWriter out) {
        out.beginCounter(name, help);
        sorted().forEach(counts -> out.sample(counts.labels, count.apply(counts).sum()));
    }

    private Collection<GrpcMethodCounters> sorted() {
        return new TreeMap<>(methods).values();
    }
}
