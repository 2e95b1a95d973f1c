package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests how a line of a transaction is split into words. {@code EtcdctlTest} covers what the line
 * does.
 */
final class TxnScriptParserTest {
    @Test
    void splitsQuotedWords() {
        assertThat(TxnScriptParser.splitWords("put  k 'a b' \"c \\\"d\\\"\" --lease=7"))
                .containsExactly("put", "k", "a b", "c \"d\"", "--lease=7");
    }

    @Test
    void parsesLongQuotedValueWithoutStackOverflow() {
        String value = "x".repeat(500_000) + "\\\"".repeat(500_000);
        assertThat(TxnScriptParser.splitWords("put k \"" + value + "\"").getLast())
                .hasSize(1_000_000);
    }
}
