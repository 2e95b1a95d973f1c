package io.jangada.server.etcd.watch;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.server.etcd.activity.ActivitySampler;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ServiceLimits;

/**
 * etcd's Watch service: streams changes, live or from a past revision. A stream carries any number
 * of watchers.
 */
public record WatchService(
        RequestExecutor executor,
        WatchDispatcher dispatcher,
        ServiceLimits limits,
        ActivitySampler activity)
        implements WatchGrpc.AsyncService {

    /** A stream's objects, and the short responses for which it needs no further reservation. */
    private static final int STREAM_BYTES = 1152 + 768;

    /** JSON is written in whole responses, so a stream always needs room for a longer one. */
    private static final int JSON_STREAM_BYTES = 4 << 10;

    @Override
    public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
        OpenCalls.admit(CallContext.current().isJson() ? JSON_STREAM_BYTES : STREAM_BYTES);
        return new WatchStream(executor, dispatcher, limits, activity, out);
    }
}
