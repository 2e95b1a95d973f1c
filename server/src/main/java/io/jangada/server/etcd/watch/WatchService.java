package io.jangada.server.etcd.watch;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ServiceLimits;

/**
 * etcd's Watch service: streams changes, live or from a past revision. A stream carries any number
 * of watchers.
 */
public final class WatchService implements BindableService {
    /** The responses are batches, which the transports encode without a marshaller. */
    @SuppressWarnings("unchecked")
    private static final MethodDescriptor<WatchRequest, WatchOutput> WATCH =
            (MethodDescriptor<WatchRequest, WatchOutput>)
                    (MethodDescriptor<WatchRequest, ?>) WatchGrpc.getWatchMethod();

    /** A stream's objects, and the short backlog for which it needs no further reservation. */
    private static final int STREAM_BYTES = 4 << 10;

    private final RequestExecutor executor;
    private final WatchDispatcher dispatcher;
    private final ServiceLimits limits;

    public WatchService(
            RequestExecutor executor, WatchDispatcher dispatcher, ServiceLimits limits) {
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.limits = limits;
    }

    @Override
    public ServerServiceDefinition bindService() {
        ServiceDescriptor watch = WatchGrpc.getServiceDescriptor();
        return ServerServiceDefinition.builder(
                        ServiceDescriptor.newBuilder(watch.getName())
                                .setSchemaDescriptor(watch.getSchemaDescriptor())
                                .addMethod(WATCH)
                                .build())
                .addMethod(WATCH, ServerCalls.asyncBidiStreamingCall(this::watch))
                .build();
    }

    private StreamObserver<WatchRequest> watch(StreamObserver<WatchOutput> out) {
        return OpenCalls.startStream(
                out,
                STREAM_BYTES,
                () ->
                        new WatchStream(
                                executor,
                                dispatcher,
                                limits,
                                (ServerCallStreamObserver<WatchOutput>) out));
    }
}
