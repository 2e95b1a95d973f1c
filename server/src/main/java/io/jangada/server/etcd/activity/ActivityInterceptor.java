package io.jangada.server.etcd.activity;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.streaming.MessageBatch;
import io.jangada.frontend.streaming.StreamedMessage;

import java.util.List;

/**
 * Passes the requests and responses of all calls to the {@link ActivitySampler}. It must follow
 * authentication, and precede the rate limit so that it sees a client that is being refused.
 */
public record ActivityInterceptor(ActivitySampler sampler) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        ActivityWindow window = sampler.current();
        MethodDescriptor.MethodType type = call.getMethodDescriptor().getType();
        // A stream may still be open when sampling starts.
        if (window == null && type == MethodDescriptor.MethodType.UNARY) {
            return next.startCall(call, metadata);
        }
        CountedCall<Q, A> counted = new CountedCall<>(call, sampler);
        if (window != null && type.clientSendsOneMessage()) {
            window.addClient(counted.client(), 1, 0);
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, metadata)) {
            @Override
            public void onMessage(Q request) {
                counted.countRequest(request);
                super.onMessage(request);
            }
        };
    }

    private static final class CountedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final ActivitySampler sampler;
        private final CallContext context = CallContext.current();

        /** A stream outlives its token. */
        private final String user = context.caller().name();

        /** What the responses count for. Any thread may send them. */
        private volatile List<ByteString> prefixes = List.of();

        CountedCall(ServerCall<Q, A> call, ActivitySampler sampler) {
            super(call);
            this.sampler = sampler;
        }

        ClientName client() {
            return ClientName.of(context, user);
        }

        void countRequest(Q request) {
            ActivityWindow window = sampler.current();
            if (window == null) {
                return;
            }
            boolean isOnlyRequest = getMethodDescriptor().getType().clientSendsOneMessage();
            List<ByteString> named = KeyPrefixes.of(request);
            int bytes = bytesOf(request);
            window.addClient(client(), isOnlyRequest ? 0 : 1, bytes);
            window.addPrefixes(named, 1, bytes);
            if (isOnlyRequest) {
                prefixes = named;
            }
        }

        @Override
        public void sendMessage(A response) {
            ActivityWindow window = sampler.current();
            // A watch stream counts its events itself, because only it knows their watchers.
            if (window != null
                    && !WatchGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName())) {
                int bytes = bytesOf(response);
                window.addClient(client(), 0, bytes);
                window.addPrefixes(prefixes, 0, bytes);
            }
            super.sendMessage(response);
        }

        private static int bytesOf(Object message) {
            return switch (message) {
                case MessageLite whole -> whole.getSerializedSize();
                case StreamedMessage streamed -> streamed.bytes();
                case MessageBatch batch -> batch.bytes();
                default -> 0;
            };
        }
    }
}
