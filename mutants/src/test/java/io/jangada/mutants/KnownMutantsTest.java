package io.jangada.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.sim.Main;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;

/**
 * Each mutant is noticed by the quickest seed known, or else by one of a few hundred others, and
 * the code as it is survives the same seeds.
 */
@Tag("long")
final class KnownMutantsTest {
    private static final String SEEDS = "200";
    private static final String MINUTES = "3";
    private static final int MUTANTS_MIN = 50;

    @Test
    @SuppressWarnings("SystemOut")
    void whateverIsBrokenIsNoticed() {
        System.setProperty("jangada.root", Path.of("..").toAbsolutePath().normalize().toString());
        PrintStream before = System.out;
        ByteArrayOutputStream board = new ByteArrayOutputStream();
        int status;
        System.setOut(new PrintStream(board, true, UTF_8));
        try {
            status = Main.run("sim", "--mutants", "--seeds", SEEDS, "--minutes", MINUTES);
        } finally {
            System.setOut(before);
        }
        String text = board.toString(UTF_8);
        assertThat(status).as(text).isZero();
        assertThat(text).as("killed by what should notice").doesNotContain(" unexpected");
        assertThat(text.lines()).hasSizeGreaterThan(MUTANTS_MIN);
    }
}
