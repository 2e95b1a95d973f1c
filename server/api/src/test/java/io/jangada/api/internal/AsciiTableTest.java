package io.jangada.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the layout of {@code --write-out=table}. */
final class AsciiTableTest {
    @Test
    void centersTitlesAndAlignsCellsToTheRight() {
        List<List<String>> rows = List.of(List.of("1", "ok"), List.of("8e9e0", ""));

        assertThat(AsciiTable.format(List.of("ID", "STATUS"), rows, String::length))
                .isEqualTo(
                        """
                        +-------+--------+
                        |  ID   | STATUS |
                        +-------+--------+
                        |     1 |     ok |
                        | 8e9e0 |        |
                        +-------+--------+
                        """);
    }

    @Test
    void padsByDisplayWidth() {
        List<List<String>> rows = List.of(List.of("\uD835\uDC00"));

        assertThat(AsciiTable.format(List.of("KEY"), rows, text -> (int) text.codePoints().count()))
                .contains("|   \uD835\uDC00 |\n");
    }
}
