package io.jangada.transport;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Rate-limits gRPC's own logging about connections that do not speak its protocol. gRPC logs a
 * stack trace for each, and any host that reaches the port can cause any number, so this reduces
 * them to one line per second. It uses java.util.logging because gRPC logs only there.
 */
final class GrpcLogThrottle {
    private static final String LIBRARY = "io.grpc.netty.shaded.io.grpc.netty.";
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    // Strong references: java.util.logging discards an unreferenced logger along with its filter.
    private static final List<Logger> LOGGERS =
            List.of(
                    Logger.getLogger(LIBRARY + "NettyServerTransport"),
                    Logger.getLogger(LIBRARY + "NettyServerTransport.connections"),
                    Logger.getLogger(LIBRARY + "NettyServerHandler"),
                    Logger.getLogger(LIBRARY + "NettyServerStream"));

    // Any thread may log; a compare-and-set picks the one that does in each second.
    private static final AtomicLong LAST_LOGGED_NANOS =
            new AtomicLong(System.nanoTime() - INTERVAL_NANOS);

    private GrpcLogThrottle() {}

    static void install() {
        LOGGERS.forEach(logger -> logger.setFilter(line -> !isPeerThread() || tryPass(line)));
    }

    /** The application's own gRPC servers share the loggers, and their lines pass unchanged. */
    private static boolean isPeerThread() {
        return Thread.currentThread().getName().startsWith(GrpcSockets.THREAD_NAME);
    }

    static boolean tryPass(LogRecord line) {
        long last = LAST_LOGGED_NANOS.get();
        long now = System.nanoTime();
        if (now - last < INTERVAL_NANOS || !LAST_LOGGED_NANOS.compareAndSet(last, now)) {
            return false;
        }
        Throwable thrown = line.getThrown();
        if (thrown != null) {
            String reason = Objects.requireNonNullElse(thrown.getMessage(), "connection error");
            line.setMessage(line.getMessage() + ": " + RateLimitedLog.sanitize(reason));
            line.setThrown(null);
        }
        return true;
    }
}
