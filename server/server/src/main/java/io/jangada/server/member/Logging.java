package io.jangada.server.member;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.ContextAwareBase;

import io.jangada.frontend.http.Sandbox;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.StartupException;
import io.jangada.server.log.LogLine;
import io.jangada.server.log.LogWriter;
import io.netty.handler.codec.DecoderException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;

/**
 * Routes every logger of the process to one destination. Jangada's modules log through {@link
 * System.Logger} and the libraries through slf4j. Logback finds this class as a service. Until
 * {@link #apply} is called, which the tools never do, lines go straight to stderr.
 */
@SuppressWarnings("SystemOut")
public final class Logging extends ContextAwareBase implements Configurator {
    /** The parent of all Jangada loggers. */
    static final String JANGADA_LOGGER = "io.jangada";

    /** Their notes, such as the choice of a provider, are of no use in the output of a tool. */
    private static final String TLS_LOGGERS = "io.jangada.frontend.tls.";

    private static final int HELD_EVENTS_MAX = 1024;
    private static final Queue<ILoggingEvent> HELD = new ArrayBlockingQueue<>(HELD_EVENTS_MAX);

    private static volatile Consumer<ILoggingEvent> destination = Logging::print;
    private static volatile @Nullable LogWriter writer;

    @Override
    public ExecutionStatus configure(LoggerContext logging) {
        Router router = new Router();
        router.setContext(logging);
        router.start();
        logging.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(router);
        setLevels(logging, Level.INFO);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static void setLevels(LoggerContext logging, Level own) {
        logging.getLogger(JANGADA_LOGGER).setLevel(own);
        Level libraries = own.isGreaterOrEqual(Level.WARN) ? own : Level.WARN;
        logging.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(libraries);
    }

    private static final class Router extends UnsynchronizedAppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            if (Sandbox.current() == null && !isClientTlsError(event)) {
                destination.accept(event);
            }
        }

        private static boolean isClientTlsError(ILoggingEvent event) {
            IThrowableProxy error = event.getThrowableProxy();
            IThrowableProxy cause = error == null ? null : error.getCause();
            return cause != null
                    && error.getClassName().equals(DecoderException.class.getName())
                    && cause.getClassName().startsWith("javax.net.ssl.");
        }
    }

    private static void print(ILoggingEvent event) {
        if (event.getLoggerName().startsWith(TLS_LOGGERS)
                && !event.getLevel().isGreaterOrEqual(Level.WARN)) {
            return;
        }
        System.err.writeBytes(LogLine.of(event, false).encode(false));
        System.err.flush();
    }

    /** Keeps events in memory until {@link #apply} says where they go and in which format. */
    public static void hold() {
        destination = HELD::offer;
    }

    /** Applies the log's settings. Libraries log only warnings and errors. */
    public static void apply(LogSettings settings, PrintStream stdout, PrintStream stderr)
            throws StartupException {
        List<OutputStream> outputs = new ArrayList<>();
        for (String output : settings.outputs()) {
            outputs.add(
                    switch (output) {
                        case "stdout" -> keptOpen(stdout);
                        case "stderr" -> keptOpen(stderr);
                        default -> open(output);
                    });
        }
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        Level level = Level.toLevel(settings.level());
        LogWriter next = LogWriter.start(outputs, settings.json());
        replace(next, event -> next.add(LogLine.of(event, level.equals(Level.DEBUG))));
        setLevels(logging, level);
        for (ILoggingEvent event = HELD.poll(); event != null; event = HELD.poll()) {
            if (logging.getLogger(event.getLoggerName()).isEnabledFor(event.getLevel())) {
                destination.accept(event);
            }
        }
    }

    /** Flushes and closes the outputs, and returns to the state before {@link #apply}. */
    public static void reset() {
        replace(null, Logging::print);
        setLevels((LoggerContext) LoggerFactory.getILoggerFactory(), Level.INFO);
    }

    private static void replace(@Nullable LogWriter next, Consumer<ILoggingEvent> route) {
        LogWriter previous = writer;
        writer = next;
        destination = route;
        if (previous != null) {
            previous.close();
        }
    }

    /** Waits a bounded time until the lines logged so far are written. */
    public static void flush() {
        LogWriter current = writer;
        if (current != null) {
            current.flush();
        }
    }

    /** Returns whether a line was logged since {@link #apply}. */
    public static boolean hasLogged() {
        LogWriter current = writer;
        return current != null && current.hasLogged();
    }

    /** Logs why the process ends, whatever the level and the rate limits, and flushes. */
    public static void logLast(String message) {
        LogLine line = LogLine.now(Level.ERROR, JANGADA_LOGGER, message);
        LogWriter current = writer;
        if (current == null) {
            System.err.writeBytes(line.encode(false));
            System.err.flush();
        } else {
            current.addLast(line);
        }
    }

    /** Takes the place of {@link #logLast} when that ran out of memory. */
    static void logLastOutOfMemory() {
        LogWriter current = writer;
        if (current != null) {
            current.addOutOfMemory();
        }
    }

    private static OutputStream keptOpen(PrintStream standard) {
        return new PrintStream(standard) {
            @Override
            public void close() {
                flush();
            }
        };
    }

    /** An unwritable file stops the start; otherwise it would be missed only when it is needed. */
    private static OutputStream open(String file) throws StartupException {
        try {
            Path folder = Path.of(file).toAbsolutePath().getParent();
            if (folder != null && !Files.isDirectory(folder)) {
                Files.createDirectories(folder);
            }
            return new FileOutputStream(file, true);
        } catch (IOException | InvalidPathException refused) {
            throw new StartupException("--log-outputs: " + file + " cannot be written", refused);
        }
    }
}
