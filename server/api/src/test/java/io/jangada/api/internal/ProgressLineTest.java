package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Tests when the progress line is drawn and erased. */
final class ProgressLineTest {
    private static final String ERASE = "\r\033[K";

    private final List<String> written = new ArrayList<>();
    private long nowNanos;
    private final ProgressLine line = new ProgressLine(() -> nowNanos, written::add);

    @Test
    void writesNothingForFastCommand() {
        line.addBytesRead("a", 3 << 20);
        line.close();
        assertThat(written).isEmpty();
    }

    @Test
    void updatesAfterOneSecondAndThenFiveTimesASecond() {
        LongConsumer progress = line.percentage("restoring x", 200);
        nowNanos = 999_999_999;
        progress.accept(10);
        assertThat(written).isEmpty();
        nowNanos++;
        progress.accept(100);
        nowNanos += 100_000_000;
        progress.accept(150);
        nowNanos += 100_000_000;
        progress.accept(200);
        line.close();
        assertThat(written)
                .containsExactly(ERASE + "restoring x: 50%", ERASE + "restoring x: 100%", ERASE);
    }

    @Test
    void writesAWholeLineToALogEveryThirtySeconds() {
        try (ProgressLine log = ProgressLine.inLog(() -> nowNanos, written::add)) {
            LongConsumer progress = log.percentage("restoring x", 100);
            for (int second = 0; second < 70; second++) {
                nowNanos = second * 1_000_000_000L;
                progress.accept(second);
            }
        }
        assertThat(written).containsExactly("restoring x: 30%\n", "restoring x: 60%\n");
    }

    @Test
    void sumsBytesReadAcrossFiles() {
        line.addBytesRead("a", 3 << 20);
        nowNanos = 1_500_000_000L;
        line.addBytesRead("b", 1 << 20);
        line.addBytesRead("b", 1 << 20);
        assertThat(written).containsExactly(ERASE + "jangada: 4 MiB read, b");
    }

    @Test
    void writesNothingWhenStderrIsNotATerminal() {
        try (ProgressLine piped = ProgressLine.onTerminal(false, written::add)) {
            piped.show("waiting");
        }
        assertThat(written).isEmpty();
    }

    @Test
    void showsWaitAtOnceAndErasesItOnce() {
        line.show("waiting");
        line.close();
        line.close();
        assertThat(written).containsExactly(ERASE + "waiting", ERASE);
    }
}
