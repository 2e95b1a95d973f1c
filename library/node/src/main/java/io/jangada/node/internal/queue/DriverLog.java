package io.jangada.node.internal.queue;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** The way from the Raft thread to the application's loggers, which may block. */
public final class DriverLog {
    private Executor writer = Runnable::run;
    private UnaryOperator<Logger> naming = UnaryOperator.identity();

    /** Has {@code next} call the loggers from now on. Call it before the driver's first turn. */
    public void setWriter(Executor next) {
        writer = next;
    }

    /** Sets what wraps each logger, before the Raft thread starts. */
    public void setNaming(UnaryOperator<Logger> next) {
        naming = next;
    }

    public void log(Logger logger, Level level, String text) {
        log(logger, level, text, null);
    }

    public void log(Logger logger, Level level, String text, @Nullable Throwable cause) {
        writer.execute(() -> naming.apply(logger).log(level, text, cause));
    }
}
