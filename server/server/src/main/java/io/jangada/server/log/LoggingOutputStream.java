package io.jangada.server.log;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Turns what a library prints to a standard stream into log events, and skips stack frames. */
public final class LoggingOutputStream extends OutputStream {
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final Consumer<String> log;

    private LoggingOutputStream(Consumer<String> log) {
        this.log = log;
    }

    /** A stream that passes each printed line to {@code log}. */
    public static PrintStream to(Consumer<String> log) {
        return new PrintStream(new LoggingOutputStream(log), true, StandardCharsets.UTF_8);
    }

    @Override
    public synchronized void write(int value) {
        if (value != '\n') {
            if (line.size() < LogLine.CHARACTERS_MAX) {
                line.write(value);
            }
            return;
        }
        String text = line.toString(StandardCharsets.UTF_8);
        line.reset();
        if (!text.isBlank() && !text.startsWith("\t")) {
            log.accept(text);
        }
    }
}
