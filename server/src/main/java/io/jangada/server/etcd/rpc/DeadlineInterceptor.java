package io.jangada.server.etcd.rpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.streaming.StreamedMessage;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Ends a call with {@code DEADLINE_EXCEEDED} when its {@code grpc-timeout} has passed. Most clients
 * also cancel the call then, but proxies, JSON clients and clients that lost their network do not.
 */
public final class DeadlineInterceptor implements ServerInterceptor {
    static final long MALFORMED = -1;

    private static final Metadata.Key<String> TIMEOUT =
            Metadata.Key.of("grpc-timeout", Metadata.ASCII_STRING_MARSHALLER);

    private static final Status EXCEEDED =
            Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

    /** gRPC allows 8; etcd's gateway takes what fits into 64 bits. */
    private static final int DIGITS_MAX = 18;

    /** A longer timeout is as good as none, and would overflow the event loop's clock. */
    private static final long TIMEOUT_NANOS_MAX = TimeUnit.DAYS.toNanos(36_500);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
        String timeout = metadata.get(TIMEOUT);
        if (timeout == null) {
            return next.startCall(call, metadata);
        }
        long nanos = parseNanos(timeout);
        if (nanos == MALFORMED || nanos == 0) {
            call.close(nanos == 0 ? EXCEEDED : malformed(metadata), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        CallContext.current().memory().setTimeout(nanos);
        AbortableCall<Q, A> abortable =
                new AbortableCall<>(new DeadlineCall<>(call, System.nanoTime() + nanos));
        Future<?> timer =
                CallContext.current()
                        .schedule(() -> abortable.abort(EXCEEDED), nanos, TimeUnit.NANOSECONDS);
        return abortable.start(metadata, next, timer);
    }

    /** Passes the deadline to a streamed message, which is still being sent after the close. */
    private static final class DeadlineCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final long deadlineNanos;

        DeadlineCall(ServerCall<Q, A> call, long deadlineNanos) {
            super(call);
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        public void sendMessage(A message) {
            if (message instanceof StreamedMessage streamed) {
                streamed.setDeadline(deadlineNanos, EXCEEDED);
            }
            super.sendMessage(message);
        }
    }

    /** The codes are those of etcd's gateway and of its gRPC server. */
    private static Status malformed(Metadata metadata) {
        return (metadata.containsKey(CallContext.GATEWAY_MARKER)
                        ? Status.INVALID_ARGUMENT
                        : Status.INTERNAL)
                .withDescription(
                        "malformed grpc-timeout: expected digits and one of the units"
                                + " H, M, S, m, u, n");
    }

    /** Returns the nanoseconds of a header value such as {@code 500m}, or {@link #MALFORMED}. */
    static long parseNanos(String timeout) {
        int digits = timeout.length() - 1;
        if (digits < 1 || digits > DIGITS_MAX) {
            return MALFORMED;
        }
        long amount = 0;
        for (int i = 0; i < digits; i++) {
            char digit = timeout.charAt(i);
            if (digit < '0' || digit > '9') {
                return MALFORMED;
            }
            amount = amount * 10 + (digit - '0');
        }
        long nanos =
                switch (timeout.charAt(digits)) {
                    case 'H' -> TimeUnit.HOURS.toNanos(amount);
                    case 'M' -> TimeUnit.MINUTES.toNanos(amount);
                    case 'S' -> TimeUnit.SECONDS.toNanos(amount);
                    case 'm' -> TimeUnit.MILLISECONDS.toNanos(amount);
                    case 'u' -> TimeUnit.MICROSECONDS.toNanos(amount);
                    case 'n' -> amount;
                    default -> MALFORMED;
                };
        return Math.min(nanos, TIMEOUT_NANOS_MAX);
    }
}
