package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.manual.ManualPage.Step;

import org.junit.jupiter.api.Test;

/** Checks that the tests of the manual see every command, and notice an output that differs. */
final class ManualPageIT {
    @Test
    void readsCommandsWithTheirContinuationsAndOutput() {
        String page =
                """
                ## First
                $ outside a block
                ```
                # no heading, and no command
                ```
                1. A step:
                   ```console
                   $ one \\
                     --flag
                   OK
                   $ two <<'END'
                   $ input

                   END
                   ```
                ### Second
                ```
                $ three
                a
                b
                ```
                """;
        assertThat(ManualPage.parse(page))
                .containsExactly(
                        new Step("First", "one \\\n  --flag", "OK"),
                        new Step("First", "two <<'END'\n$ input\n\nEND", ""),
                        new Step("Second", "three", "a\nb"));
    }

    @Test
    void acceptsElidedTextAndOtherColumnWidths() {
        assertThat(ManualPage.matches("took ... ms", "took 12 ms\n")).isTrue();
        assertThat(ManualPage.matches("a\n...\nb", "a\nb\n")).isTrue();
        assertThat(ManualPage.matches("a\n...\nb", "a\nx\ny\nb\n")).isTrue();
        assertThat(ManualPage.matches("+---+\n| a |", "+-----+\n|   a |\n")).isTrue();
    }

    @Test
    void rejectsDifferentMissingAndAdditionalOutput() {
        assertThat(ManualPage.matches("took ... ms", "took 12 s\n")).isFalse();
        assertThat(ManualPage.matches("a.c", "abc\n")).isFalse();
        assertThat(ManualPage.matches("a\nb", "a\n")).isFalse();
        assertThat(ManualPage.matches("OK", "OK\nwarning\n")).isFalse();
        assertThat(ManualPage.matches("", "Error\n")).isFalse();
    }
}
