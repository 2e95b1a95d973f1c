package io.jangada.server.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Rate limits, and outputs that block or fail. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LogWriterTest {
    private final LogRateLimiter limiter = new LogRateLimiter();

    private static LogLine refusal(int port) {
        return LogLine.now(Level.WARN, "io.jangada.Link", "refused 127.0.0.1:" + port);
    }

    private static LogLine event(String logger, int number) {
        return LogLine.now(Level.INFO, "io.jangada." + logger, "event " + number);
    }

    @Test
    void summarizesSimilarWarningsOncePerWindow() {
        assertThat(IntStream.range(0, 100).filter(port -> limiter.admit(refusal(port))))
                .hasSize(LogRateLimiter.SIMILAR_LINES_MAX);
        assertThat(limiter.admit(LogLine.now(Level.WARN, "io.jangada.Link", "other"))).isTrue();
        assertThat(limiter.endWindow())
                .extracting(LogLine::message)
                .containsExactly("suppressed 95 similar lines; the last was: refused 127.0.0.1:99");

        assertThat(limiter.admit(refusal(1))).as("while the flood lasts").isFalse();
        assertThat(limiter.endWindow()).hasSize(1);
        assertThat(limiter.endWindow()).isEmpty();
        assertThat(limiter.admit(refusal(1))).as("after a quiet window").isTrue();
    }

    @Test
    void floodInOneLoggerDoesNotHideAnother() {
        assertThat(IntStream.range(0, 600).filter(i -> limiter.admit(event("Busy", i))))
                .hasSize(LogRateLimiter.LINES_PER_LOGGER_MAX);
        assertThat(limiter.admit(event("Node", 1))).isTrue();
        assertThat(limiter.endWindow())
                .extracting(LogLine::message)
                .containsExactly("suppressed 100 lines; the last was: event 599");
        assertThat(limiter.admit(event("Busy", 1))).isTrue();
    }

    @Test
    void blockedOutputBlocksNoCallerAndDroppedLinesAreCounted() {
        CompletableFuture<String> unblocked = new CompletableFuture<>();
        CompletableFuture<String> ended = new CompletableFuture<>();
        OutputStream blocked =
                new ByteArrayOutputStream() {
                    @Override
                    public void flush() {
                        unblocked.join();
                    }

                    @Override
                    public void close() {
                        ended.complete(toString(StandardCharsets.UTF_8));
                    }
                };
        LogWriter writer = LogWriter.start(List.of(blocked), false);
        for (int i = 0; i < 2 * LogWriter.QUEUED_LINES_MAX; i++) {
            writer.add(event("Logger" + i, i));
        }
        unblocked.complete("");
        writer.addLast(LogLine.now(Level.ERROR, "io.jangada", "fatal: the end"));
        writer.add(event("AnotherThread", 0));
        writer.close();

        List<String> lines = ended.join().lines().toList();
        assertThat(lines.getLast()).endsWith("ERROR jangada: fatal: the end");
        int dropped = 2 * LogWriter.QUEUED_LINES_MAX - (lines.size() - 2);
        assertThat(lines).anyMatch(line -> line.contains("dropped " + dropped + " log lines"));
    }

    @Test
    void failingOutputDoesNotSilenceTheOthers() {
        OutputStream full =
                new OutputStream() {
                    @Override
                    public void write(int value) throws IOException {
                        throw new IOException("No space left on device");
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        write(0);
                    }
                };
        ByteArrayOutputStream good = new ByteArrayOutputStream();
        LogWriter writer = LogWriter.start(List.of(full, good), true);
        writer.add(event("Node", 1));
        writer.addOutOfMemory();
        writer.close();
        assertThat(good.toString(StandardCharsets.UTF_8))
                .contains("\"msg\":\"event 1\"", "\"msg\":\"fatal: out of memory;");
    }
}
