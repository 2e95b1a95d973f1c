package io.jangada.server.streaming;

import com.google.protobuf.Empty;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.grpc.protocol.GrpcHeaderNames;
import com.linecorp.armeria.common.grpc.protocol.StatusMessageEscaper;
import com.linecorp.armeria.common.stream.SubscriptionOption;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends streamed messages through Armeria's gRPC service, which takes only whole messages. As the
 * outermost interceptor, this class gives Armeria an empty placeholder for each. As a decorator of
 * the HTTP service, it writes the pieces in the place of that placeholder.
 */
public final class StreamedMessageTransport implements ServerInterceptor {
    private static final AttributeKey<Queue<Pending>> PENDING =
            AttributeKey.valueOf(StreamedMessageTransport.class, "PENDING");

    /** A streamed message that is the call's response number {@code position}, from 0. */
    private record Pending(long position, StreamedMessage message) {}

    private final Set<String> paths;

    /** Creates the transport for the methods that may send a {@link StreamedMessage}. */
    public StreamedMessageTransport(MethodDescriptor<?, ?>... methods) {
        paths =
                Stream.of(methods)
                        .map(method -> '/' + method.getFullMethodName())
                        .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        Queue<Pending> pending = ServiceRequestContext.current().attr(PENDING);
        return next.startCall(
                pending == null ? call : new PlaceholderCall<>(call, pending), metadata);
    }

    /** Wraps the gRPC service whose methods have this object as their outermost interceptor. */
    public HttpService decorate(HttpService grpc) {
        return new SimpleDecoratingHttpService(grpc) {
            // Armeria would otherwise collect the pieces of a unary response.
            @Override
            public ExchangeType exchangeType(RoutingContext route) {
                ExchangeType type = grpc.exchangeType(route);
                return type == ExchangeType.UNARY && paths.contains(route.path())
                        ? ExchangeType.RESPONSE_STREAMING
                        : type;
            }

            @Override
            public HttpResponse serve(ServiceRequestContext call, HttpRequest request)
                    throws Exception {
                if (!paths.contains(call.path())) {
                    return grpc.serve(call, request);
                }
                Queue<Pending> pending = new ConcurrentLinkedQueue<>();
                call.setAttr(PENDING, pending);
                return new Expander(call, grpc.serve(call, request), pending).start();
            }
        };
    }

    private static final class PlaceholderCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Queue<Pending> pending;
        private long sent;

        PlaceholderCall(ServerCall<Q, A> call, Queue<Pending> pending) {
            super(call);
            this.pending = pending;
        }

        @Override
        @SuppressWarnings("unchecked") // An empty message has the same encoding in every type.
        public void sendMessage(A message) {
            long position = sent++;
            if (message instanceof StreamedMessage streamed) {
                pending.add(new Pending(position, streamed));
                super.sendMessage((A) Empty.getDefaultInstance());
            } else {
                super.sendMessage(message);
            }
        }
    }

    /** Copies a response and replaces its placeholders. Owned by the call's event loop. */
    private static final class Expander implements Subscriber<HttpObject> {
        private final ServiceRequestContext call;
        private final HttpResponse in;
        private final Queue<Pending> pending;
        private final HttpResponseWriter out = HttpResponse.streaming();

        private @Nullable Subscription subscription;
        private long position;

        /** Completes when the latest streamed message has ended. */
        private CompletableFuture<?> written = CompletableFuture.completedFuture(Status.OK);

        Expander(ServiceRequestContext call, HttpResponse in, Queue<Pending> pending) {
            this.call = call;
            this.in = in;
            this.pending = pending;
        }

        HttpResponse start() {
            in.subscribe(this, call.eventLoop(), SubscriptionOption.WITH_POOLED_OBJECTS);
            CompletableFuture<?> _ =
                    out.whenComplete()
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    in.abort(failure);
                                }
                                pending.forEach(unsent -> unsent.message.close());
                            });
            return out;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            this.subscription = subscription;
            requestNext();
        }

        private void requestNext() {
            Objects.requireNonNull(subscription).request(1);
        }

        @Override
        public void onNext(HttpObject object) {
            if (object instanceof HttpData data) {
                Pending next = pending.peek();
                long current = position++;
                if (next != null && next.position == current) {
                    data.close();
                    written =
                            PieceWriter.writeGrpc(
                                            next.message,
                                            call.eventLoop(),
                                            (piece, _, _) -> write(HttpData.wrap(piece)))
                                    .thenAccept(this::endMessage);
                    return;
                }
            }
            CompletableFuture<?> _ = write(object).thenRun(this::requestNext);
        }

        private CompletableFuture<?> write(HttpObject object) {
            return out.tryWrite(object)
                    ? out.whenConsumed()
                    : CompletableFuture.failedFuture(Status.CANCELLED.asException());
        }

        private void endMessage(Status status) {
            pending.remove();
            if (status.isOk()) {
                requestNext();
                return;
            }
            boolean _ = out.tryWrite(trailers(status));
            out.close();
            in.abort(status.asRuntimeException());
        }

        private static HttpHeaders trailers(Status status) {
            return HttpHeaders.builder()
                    .addInt(GrpcHeaderNames.GRPC_STATUS, status.getCode().value())
                    .add(
                            GrpcHeaderNames.GRPC_MESSAGE,
                            StatusMessageEscaper.escape(
                                    Objects.requireNonNullElse(status.getDescription(), "")))
                    .endOfStream(true)
                    .build();
        }

        @Override
        public void onError(Throwable cause) {
            out.close(cause);
        }

        @Override
        public void onComplete() {
            CompletableFuture<?> _ = written.thenRun(out::close);
        }
    }
}
