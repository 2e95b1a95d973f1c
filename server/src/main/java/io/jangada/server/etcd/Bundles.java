package io.jangada.server.etcd;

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
 * What many watchers of one stream are told at a time leaves in one piece. Armeria sends each
 * message by itself, and takes the next when that is gone, which costs more than most messages are
 * worth. So it is given an empty message for each {@link Bundle}, and {@link #open} puts the bundle
 * in its place when the connection is ready for it.
 */
final class Bundles {
    /** Those for which empty messages are on their way; of the call's event loop. */
    private static final AttributeKey<Queue<Bundle>> ANNOUNCED =
            AttributeKey.valueOf(Bundles.class, "ANNOUNCED");

    private static final MethodDescriptor<WatchRequest, Bundle> WATCH =
            WatchGrpc.getWatchMethod().toBuilder(
                            WatchGrpc.getWatchMethod().getRequestMarshaller(), new Unmarshalled())
                    .build();

    private static final String PATH = '/' + WATCH.getFullMethodName();

    private Bundles() {}

    /** The service of watchers, of which {@code watch} answers in bundles. */
    static ServerServiceDefinition of(ServerCalls.BidiStreamingMethod<WatchRequest, Bundle> watch) {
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

    /** The same service, of which each answer comes by itself; others are left as they are. */
    static ServerServiceDefinition apart(ServerServiceDefinition service) {
        return sending(service, out -> bundle -> bundle.answers().forEach(out::sendMessage));
    }

    /**
     * The same service with an empty message for each bundle, to be served within {@link #open}.
     */
    static ServerServiceDefinition announced(ServerServiceDefinition service) {
        return sending(
                service,
                out -> {
                    Queue<Bundle> announced =
                            Objects.requireNonNull(ServiceRequestContext.current().attr(ANNOUNCED));
                    return bundle -> {
                        announced.add(bundle);
                        // Of protobuf: for any other message Armeria takes a buffer of 8 KiB.
                        out.sendMessage(WatchResponse.getDefaultInstance());
                    };
                });
    }

    @SuppressWarnings("unchecked") // The method was found by its name.
    private static ServerServiceDefinition sending(
            ServerServiceDefinition service,
            Function<ServerCall<WatchRequest, WatchResponse>, Consumer<Bundle>> sender) {
        ServerMethodDefinition<?, ?> watch = service.getMethod(WATCH.getFullMethodName());
        if (watch == null) {
            return service;
        }
        ServerCallHandler<WatchRequest, Bundle> inner =
                (ServerCallHandler<WatchRequest, Bundle>) watch.getServerCallHandler();
        return service(
                WatchGrpc.getWatchMethod(),
                (call, headers) -> inner.startCall(new Bundled(call, sender.apply(call)), headers));
    }

    /** {@code inside} with bundles in the place of the messages that stand for them. */
    static HttpService open(HttpService inside) {
        return inside.decorate((service, call, request) -> {
            if (!call.path().equals(PATH)) {
                return service.serve(call, request);
            }
            Queue<Bundle> announced = new ArrayDeque<>();
            call.setAttr(ANNOUNCED, announced);
            return service.serve(call, request)
                    .mapData(data -> {
                        Bundle bundle = announced.poll();
                        if (bundle == null) {
                            return data; // why this is no call of gRPC
                        }
                        HttpData frames = HttpData.wrap(bundle.frames(call.alloc()));
                        data.close();
                        return frames;
                    });
        });
    }

    private static final class Bundled extends ServerCall<WatchRequest, Bundle> {
        private final ServerCall<WatchRequest, WatchResponse> out;
        private final Consumer<Bundle> sender;

        Bundled(ServerCall<WatchRequest, WatchResponse> out, Consumer<Bundle> sender) {
            this.out = out;
            this.sender = sender;
        }

        @Override
        public void sendMessage(Bundle bundle) {
            sender.accept(bundle);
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
        public MethodDescriptor<WatchRequest, Bundle> getMethodDescriptor() {
            return WATCH;
        }
    }

    private static final class Unmarshalled implements MethodDescriptor.Marshaller<Bundle> {
        @Override
        public InputStream stream(Bundle bundle) {
            throw new UnsupportedOperationException("a bundle is announced or taken apart");
        }

        @Override
        public Bundle parse(InputStream stream) {
            throw new UnsupportedOperationException("answers are only sent");
        }
    }
}
