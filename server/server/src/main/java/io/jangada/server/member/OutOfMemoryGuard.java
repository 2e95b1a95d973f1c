package io.jangada.server.member;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;

import io.jangada.node.Stop;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

import java.util.concurrent.locks.LockSupport;

/**
 * Ends the process when any thread runs out of memory. A member that carried on could have lost a
 * callback or a thread, and would keep its leadership while it serves nothing.
 *
 * <p>The JVM reports an exhausted heap itself ({@link ResourceExhaustedEvent}). Java code throws
 * the error for direct memory, so the guard also inspects every uncaught exception and every
 * exception that is passed to a logger: event loops and executors log what they swallow.
 *
 * <p>The failing thread only sets a field and wakes the guard's thread, which needs no memory.
 */
public final class OutOfMemoryGuard {
    private static final System.Logger LOG = System.getLogger(OutOfMemoryGuard.class.getName());

    /** A chain of causes can be a cycle. */
    private static final int CAUSES_MAX = 16;

    private static final long RETRY_NANOS = 10_000_000;

    /** A constant is interned with its class; the first use of a bare literal would allocate. */
    private static final String REASON = "out of memory";

    private final OutOfMemoryError heap = new OutOfMemoryError("Java heap space");
    private final OutOfMemoryError threads = new OutOfMemoryError("unable to create a thread");
    private final OutOfMemoryError other = new OutOfMemoryError("Metaspace");

    private final Stop stop;
    private final Thread thread;
    private volatile @Nullable OutOfMemoryError error;

    private OutOfMemoryGuard(Stop stop) {
        this.stop = stop;
        this.thread =
                Thread.ofPlatform().name("jangada-memory-guard").daemon().unstarted(this::await);
    }

    /** Guards this process from now on. Call it once, after any other default handler is set. */
    public static void install(Stop stop) {
        OutOfMemoryGuard guard = new OutOfMemoryGuard(stop);
        guard.thread.start();
        guard.inspect(new Exception()); // resolves the classes that an inspection needs
        guard.inspectUncaughtExceptions();
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .addTurboFilter(guard.new LoggedErrors());
        try {
            ResourceExhaustedEvent.subscribe(guard::exhausted);
        } catch (UnsupportedOperationException unavailable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this JVM does not report an exhausted heap, so the member stops only for an"
                            + " out-of-memory error that is logged or not caught: "
                            + unavailable.getMessage());
        }
    }

    private void inspectUncaughtExceptions() {
        Thread.UncaughtExceptionHandler next = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((dead, thrown) -> {
            inspect(thrown);
            if (next != null) {
                next.uncaughtException(dead, thrown);
            } else {
                LOG.log(System.Logger.Level.ERROR, "thread " + dead.getName() + " failed", thrown);
            }
        });
    }

    /** Handles the JVM's event. One call with {@code flags} 0 links this code in advance. */
    private void exhausted(int flags) {
        if ((flags & ResourceExhaustedEvent.JAVA_HEAP) != 0) {
            report(heap);
        } else if ((flags & ResourceExhaustedEvent.THREADS) != 0) {
            report(threads);
        } else {
            report(flags == 0 ? null : other);
        }
    }

    private void inspect(@Nullable Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof OutOfMemoryError found) {
                report(found);
                return;
            }
            cause = cause.getCause();
        }
    }

    private void report(@Nullable OutOfMemoryError found) {
        if (found != null) {
            error = found;
        }
        LockSupport.unpark(thread);
    }

    private void await() {
        while (error == null) {
            LockSupport.park();
        }
        while (true) {
            try {
                stop.fatal(REASON, error);
                return;
            } catch (OutOfMemoryError stillFull) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Logback calls this before it looks at the level, and before it allocates an event. */
    private final class LoggedErrors extends TurboFilter {
        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] arguments,
                @Nullable Throwable thrown) {
            inspect(thrown);
            if (arguments != null
                    && arguments.length > 0
                    && arguments[arguments.length - 1] instanceof Throwable last) {
                inspect(last);
            }
            // Netty asks isWarnEnabled() before it passes on what it has swallowed. The answer is
            // yes at every log level; the call that follows is then filtered by level as usual.
            boolean asksFirst = format == null && thrown == null && Level.WARN.equals(level);
            return asksFirst && logger.getName().contains("io.netty.")
                    ? FilterReply.ACCEPT
                    : FilterReply.NEUTRAL;
        }
    }
}
