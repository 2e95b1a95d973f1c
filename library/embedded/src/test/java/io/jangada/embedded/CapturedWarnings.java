package io.jangada.embedded;

import io.jangada.testing.Await;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** Collects the library's warnings and errors until it is closed. */
final class CapturedWarnings extends Handler implements AutoCloseable {
    final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger = Logger.getLogger("io.jangada");

    CapturedWarnings() {
        logger.addHandler(this);
    }

    void await(String... texts) {
        Await.until(
                "a warning has " + List.of(texts),
                () -> lines.stream().anyMatch(line -> Stream.of(texts).allMatch(line::contains)));
    }

    @Override
    public void publish(LogRecord line) {
        if (line.getLevel().intValue() >= Level.WARNING.intValue()) {
            lines.add(line.getMessage());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
