package io.jangada.standby.etcd;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Counts a member's calls to its source as the source's metrics do. An array of counts has the
 * calls of each of the {@link #METHODS} that have started, and then those that have ended.
 */
public final class CallCounts implements ClientInterceptor {
    public static final List<String> METHODS =
            List.of("Watch", "LeaseKeepAlive", "Put", "Txn", "DeleteRange");

    private static final Pattern METRIC =
            Pattern.compile(
                    "^grpc_server_(started|handled)_total\\{.{0,200}grpc_method=\"(\\w+)\".{0,200}}"
                            + " (\\d[\\d.e+]*)$",
                    Pattern.MULTILINE);

    private final AtomicLongArray counts = new AtomicLongArray(2 * METHODS.size());

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        int index = METHODS.indexOf(method.getBareMethodName());
        return next.newCall(
                method, index < 0 ? options : options.withStreamTracerFactory(tracer(index)));
    }

    private ClientStreamTracer.Factory tracer(int index) {
        return new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(
                    ClientStreamTracer.StreamInfo info, Metadata headers) {
                counts.incrementAndGet(index);
                return new ClientStreamTracer() {
                    @Override
                    public void streamClosed(Status status) {
                        counts.incrementAndGet(METHODS.size() + index);
                    }
                };
            }
        };
    }

    public long[] toArray() {
        return IntStream.range(0, counts.length()).mapToLong(counts::get).toArray();
    }

    /** Returns the counts of all clients that a page of metrics shows. */
    static long[] parse(String metrics) {
        long[] found = new long[2 * METHODS.size()];
        for (var match = METRIC.matcher(metrics); match.find(); ) {
            int index = METHODS.indexOf(match.group(2));
            if (index >= 0) {
                int offset = match.group(1).equals("started") ? 0 : METHODS.size();
                found[offset + index] += (long) Double.parseDouble(match.group(3));
            }
        }
        return found;
    }
}
