package io.jangada.frontend.call;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.frontend.http.codec.HeaderList;
import io.netty.util.AsciiString;

import java.util.concurrent.TimeUnit;

/** Reads the header {@code grpc-timeout}, such as {@code 500m}. */
final class GrpcTimeout {
    static final Status EXCEEDED =
            Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");
    static final long NONE = -1;

    /** gRPC allows 8; etcd's gateway takes what fits into 64 bits. */
    private static final int DIGITS_MAX = 18;

    /** A longer timeout is as good as none, and would overflow the event loop's clock. */
    private static final long NANOS_MAX = TimeUnit.DAYS.toNanos(36_500);

    private GrpcTimeout() {}

    /**
     * Returns the timeout in nanoseconds, or {@link #NONE}.
     *
     * @throws StatusRuntimeException if it is malformed
     */
    static long nanosOf(HeaderList headers) {
        AsciiString timeout = headers.getLast(RequestHeaders.TIMEOUT);
        if (timeout == null) {
            return NONE;
        }
        int digits = timeout.length() - 1;
        if (digits < 1 || digits > DIGITS_MAX || timeout.charAt(0) < '0') {
            throw malformed(headers);
        }
        long amount;
        try {
            amount = timeout.parseLong(0, digits);
        } catch (NumberFormatException _) {
            throw malformed(headers);
        }
        TimeUnit unit =
                switch (timeout.charAt(digits)) {
                    case 'H' -> TimeUnit.HOURS;
                    case 'M' -> TimeUnit.MINUTES;
                    case 'S' -> TimeUnit.SECONDS;
                    case 'm' -> TimeUnit.MILLISECONDS;
                    case 'u' -> TimeUnit.MICROSECONDS;
                    case 'n' -> TimeUnit.NANOSECONDS;
                    default -> throw malformed(headers);
                };
        return Math.min(unit.toNanos(amount), NANOS_MAX);
    }

    /** The codes are those of etcd's gateway and of its gRPC server. */
    private static StatusRuntimeException malformed(HeaderList headers) {
        return (headers.contains(RequestHeaders.GATEWAY_MARKER)
                        ? Status.INVALID_ARGUMENT
                        : Status.INTERNAL)
                .withDescription(
                        "malformed grpc-timeout: expected digits and one of the units H, M, S, m,"
                                + " u, n")
                .asRuntimeException();
    }
}
