package io.jangada.server.tracing;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.http.codec.HeaderList;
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
import java.util.function.Consumer;

/**
 * Records one span for each sampled call. A span has a fixed size and none of the client's text: it
 * omits messages, {@code tracestate} and the description of an error.
 */
record CallTracer(Tracer tracer) implements Consumer<ServiceCall> {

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

    private static final TextMapGetter<HeaderList> TRACEPARENT_ONLY =
            (headers, key) ->
                    headers != null && RequestHeaders.TRACEPARENT.contentEquals(key)
                            ? RequestHeaders.text(headers, RequestHeaders.TRACEPARENT)
                            : null;

    @Override
    public void accept(ServiceCall call) {
        Context caller =
                W3CTraceContextPropagator.getInstance()
                        .extract(Context.root(), call.headers(), TRACEPARENT_ONLY);
        Span span =
                tracer.spanBuilder(call.method().name())
                        .setParent(caller)
                        .setSpanKind(SpanKind.SERVER)
                        .startSpan();
        if (span.isRecording()) {
            describe(call, span);
            call.observe(new SpanEnd(span));
        }
    }

    private static void describe(ServiceCall call, Span span) {
        MethodDescriptor<?, ?> method = call.method().descriptor();
        span.setAttribute(SYSTEM, "grpc");
        span.setAttribute(SERVICE, Objects.requireNonNull(method.getServiceName()));
        span.setAttribute(METHOD, Objects.requireNonNull(method.getBareMethodName()));
        span.setAttribute(PEER_ADDRESS, call.clientAddress().getHostAddress());
    }

    private record SpanEnd(Span span) implements CallObserver {
        @Override
        public void onClosed(Status status, long elapsedNanos) {
            Status.Code code = status.getCode();
            span.setAttribute(CODE, code.value());
            if (SERVER_ERRORS.contains(code)) {
                span.setStatus(StatusCode.ERROR, code.name());
            }
            span.end();
        }
    }
}
