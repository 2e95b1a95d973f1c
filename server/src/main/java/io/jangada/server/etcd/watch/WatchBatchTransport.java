package io.jangada.server.etcd.watch;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.netty.util.AttributeKey;

import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends a batch of watch responses in one write. Armeria sends each message by itself and takes the
 * next only afterwards, which costs more than most watch responses do. So Armeria is given one
 * empty placeholder message per {@link WatchOutput}, and {@link #replacePlaceholders} replaces it
 * with the batch when the connection is ready.
 */
public final class WatchBatchTransport {
    /** The batches whose placeholders are on their way. Owned by the call's event loop. */
    private static final AttributeKey<Queue<WatchOutput>> PENDING_BATCHES =
            AttributeKey.valueOf(WatchBatchTransport.class, "ANNOUNCED");

    private static final MethodDescriptor<WatchRequest, WatchOutput> WATCH =
            WatchGrpc.getWatchMethod().toBuilder(
                            WatchGrpc.getWatchMethod().getRequestMarshaller(),
                            new UnsupportedMarshaller())
                    .build();

    private static final String PATH = '/' + WATCH.getFullMethodName();

    private WatchBatchTransport() {}

    /** Defines the Watch service with a handler that responds in batches. */
    static ServerServiceDefinition of(
            ServerCalls.BidiStreamingMethod<WatchRequest, WatchOutput> watch) {
        return service(WATCH, ServerCalls.asyncBidiStreamingCall(watch));
    }

    private static <A> ServerServiceDefinition service(
            MethodDescriptor<WatchRequest, A> method, ServerCallHandler<WatchRequest, A> handler) {
        ServiceDescriptor watch = WatchGrpc.getServiceDescriptor();
        return ServerServiceDefinition.builder(
                        ServiceDescriptor.newBuilder(watch.getName())
                                .setSchemaDescriptor(watch.getSchemaDescriptor())
                                .addMethod(method)
                                .build())
                .addMethod(method, handler)
                .build();
    }

    /**
     * Adapts the Watch service to send each response as its own message. Returns other services
     * unchanged.
     */
    public static ServerServiceDefinition withSeparateMessages(ServerServiceDefinition service) {
        return withSender(service, out -> batch -> batch.sendMessages(out));
    }

    /**
     * Adapts the Watch service to send a placeholder per batch, to be served inside {@link
     * #replacePlaceholders}. Returns other services unchanged.
     */
    public static ServerServiceDefinition withPlaceholders(ServerServiceDefinition service) {
        return withSender(
                service,
                out -> {
                    Queue<WatchOutput> pending =
                            Objects.requireNonNull(
                                    ServiceRequestContext.current().attr(PENDING_BATCHES));
                    return batch -> {
                        pending.add(batch);
                        // A protobuf message, because Armeria allocates 8 KiB for any other type.
                        out.sendMessage(WatchResponse.getDefaultInstance());
                    };
                });
    }

    @SuppressWarnings("unchecked") // The method was found by its name.
    private static ServerServiceDefinition withSender(
            ServerServiceDefinition service,
            Function<ServerCall<WatchRequest, WatchResponse>, Consumer<WatchOutput>> sender) {
        ServerMethodDefinition<?, ?> watch = service.getMethod(WATCH.getFullMethodName());
        if (watch == null) {
            return service;
        }
        ServerCallHandler<WatchRequest, WatchOutput> inner =
                (ServerCallHandler<WatchRequest, WatchOutput>) watch.getServerCallHandler();
        return service(
                WatchGrpc.getWatchMethod(),
                (call, headers) ->
                        inner.startCall(new BatchingCall(call, sender.apply(call)), headers));
    }

    /** Wraps {@code delegate} so that each placeholder is replaced with its batch. */
    public static HttpService replacePlaceholders(HttpService delegate) {
        return delegate.decorate((service, call, request) -> {
            if (!call.path().equals(PATH)) {
                return service.serve(call, request);
            }
            Queue<WatchOutput> pending = new ArrayDeque<>();
            call.setAttr(PENDING_BATCHES, pending);
            return service.serve(call, request)
                    .mapData(data -> {
                        WatchOutput batch = pending.poll();
                        if (batch == null) {
                            return data; // the error body for a request that is not gRPC
                        }
                        HttpData frames = HttpData.wrap(batch.encode(call.alloc()));
                        data.close();
                        return frames;
                    });
        });
    }

    private static final class BatchingCall extends ServerCall<WatchRequest, WatchOutput> {
        private final ServerCall<WatchRequest, WatchResponse> out;
        private final Consumer<WatchOutput> sender;

        BatchingCall(ServerCall<WatchRequest, WatchResponse> out, Consumer<WatchOutput> sender) {
            this.out = out;
            this.sender = sender;
        }

        @Override
        public void sendMessage(WatchOutput batch) {
            sender.accept(batch);
        }

        @Override
        public boolean isReady() {
            return out.isReady();
        }

        @Override
        public void request(int messages) {
            out.request(messages);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            out.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            out.close(status, trailers);
        }

        @Override
        public boolean isCancelled() {
            return out.isCancelled();
        }

        @Override
        public MethodDescriptor<WatchRequest, WatchOutput> getMethodDescriptor() {
            return WATCH;
        }
    }

    private static final class UnsupportedMarshaller
            implements MethodDescriptor.Marshaller<WatchOutput> {
        @Override
        public InputStream stream(WatchOutput batch) {
            throw new UnsupportedOperationException(
                    "a batch of watch responses is never marshalled as one message");
        }

        @Override
        public WatchOutput parse(InputStream stream) {
            throw new UnsupportedOperationException("the server never parses watch responses");
        }
    }
}
