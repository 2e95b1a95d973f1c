package io.jangada.node.internal.queue;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;

/** The way from the Raft thread to the application's loggers, which may block. */
public final class DriverLog {
    private Executor writer = Runnable::run;

    /** Has {@code next} call the loggers from now on. Call it before the driver's first turn. */
    public void setWriter(Executor next) {
        writer = next;
    }

    public void log(Logger logger, Level level, String text) {
        log(logger, level, text, null);
    }

    public void log(Logger logger, Level level, String text, @Nullable Throwable cause) {
        writer.execute(() -> logger.log(level, text, cause));
    }
}
