package io.jangada.server.tracing;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Records one span for each sampled call. A span has a fixed size and none of the client's text: it
 * omits messages, {@code tracestate} and the description of an error.
 */
final class TracingInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> TRACEPARENT =
            Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("rpc.system");
    private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("rpc.service");
    private static final AttributeKey<String> METHOD = AttributeKey.stringKey("rpc.method");
    private static final AttributeKey<Long> CODE = AttributeKey.longKey("rpc.grpc.status_code");
    private static final AttributeKey<String> PEER_ADDRESS =
            AttributeKey.stringKey("network.peer.address");

    /** By OpenTelemetry's conventions, the other codes are the caller's errors. */
    private static final Set<Status.Code> SERVER_ERRORS =
            Set.of(
                    Status.Code.UNKNOWN,
                    Status.Code.DEADLINE_EXCEEDED,
                    Status.Code.UNIMPLEMENTED,
                    Status.Code.INTERNAL,
                    Status.Code.UNAVAILABLE,
                    Status.Code.DATA_LOSS);

    private static final TextMapGetter<Metadata> TRACEPARENT_ONLY =
            (metadata, key) ->
                    metadata != null && key.equals(TRACEPARENT.name())
                            ? metadata.get(TRACEPARENT)
                            : null;

    private final Tracer tracer;

    TracingInterceptor(Tracer tracer) {
        this.tracer = tracer;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        Context caller =
                W3CTraceContextPropagator.getInstance()
                        .extract(Context.root(), metadata, TRACEPARENT_ONLY);
        Span span =
                tracer.spanBuilder(call.getMethodDescriptor().getFullMethodName())
                        .setParent(caller)
                        .setSpanKind(SpanKind.SERVER)
                        .startSpan();
        if (!span.isRecording()) {
            return next.startCall(call, metadata);
        }
        describe(call, span);
        TracedCall<Q, A> traced = new TracedCall<>(call, span);
        return new SimpleForwardingServerCallListener<>(next.startCall(traced, metadata)) {
            @Override
            public void onCancel() {
                traced.endSpan(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private static void describe(ServerCall<?, ?> call, Span span) {
        MethodDescriptor<?, ?> method = call.getMethodDescriptor();
        span.setAttribute(SYSTEM, "grpc");
        span.setAttribute(SERVICE, Objects.requireNonNull(method.getServiceName()));
        span.setAttribute(METHOD, Objects.requireNonNull(method.getBareMethodName()));
        span.setAttribute(PEER_ADDRESS, CallContext.current().clientAddress().getHostAddress());
    }

    private static final class TracedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final Span span;

        /** The response and the client's cancellation may come from two threads. */
        private final AtomicBoolean ended = new AtomicBoolean();

        TracedCall(ServerCall<Q, A> call, Span span) {
            super(call);
            this.span = span;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            endSpan(status.getCode());
            super.close(status, trailers);
        }

        void endSpan(Status.Code code) {
            if (ended.compareAndSet(false, true)) {
                span.setAttribute(CODE, code.value());
                if (SERVER_ERRORS.contains(code)) {
                    span.setStatus(StatusCode.ERROR, code.name());
                }
                span.end();
            }
        }
    }
}
