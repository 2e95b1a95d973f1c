package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.internal.GoDuration.SyntaxException;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** Tests the duration syntax that the server and the command line share. */
final class GoDurationTest {
    @Test
    void parsesEveryUnit() throws SyntaxException {
        assertThat(GoDuration.parse("1h2m3s4ms5us6ns"))
                .isEqualTo(Duration.ofSeconds(3723, 4_005_006));
        assertThat(GoDuration.parse("1\u00b5s2\u03bcs")).isEqualTo(Duration.ofNanos(3000));
    }

    @Test
    void parsesSignsFractionsAndBareZero() throws SyntaxException {
        assertThat(GoDuration.parse(".5h")).isEqualTo(Duration.ofMinutes(30));
        assertThat(GoDuration.parse("+1.s")).isEqualTo(Duration.ofSeconds(1));
        assertThat(GoDuration.parse("-1.5s")).isEqualTo(Duration.ofMillis(-1500));
        assertThat(GoDuration.parse("0")).isZero();
        assertThat(GoDuration.parse("-0")).isZero();
    }

    @Test
    void saturatesInsteadOfOverflowing() throws SyntaxException {
        assertThat(GoDuration.parse("99999999999999999999h").toNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(GoDuration.parse("-99999999999999999999h").toNanos()).isEqualTo(-Long.MAX_VALUE);
    }

    @Test
    void rejectsMalformedTextWithGoMessage() {
        for (String text : List.of("", "-", "s", ".s", "--1s", " 1s", "1s ", "1s-1s")) {
            assertRejected(text, "invalid duration");
        }
        assertRejected("5", "missing unit in duration");
        assertRejected("1m30", "missing unit in duration");
        assertRejected("1d", "unknown unit \"d\" in duration");
    }

    private static void assertRejected(String text, String message) {
        assertThatThrownBy(() -> GoDuration.parse(text), "\"%s\"", text)
                .isInstanceOf(SyntaxException.class)
                .hasMessage(message);
    }
}
