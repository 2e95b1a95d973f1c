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
 * Checks that each mutant is killed by its known seed, or else by one of 200 others, and that the
 * unmutated code passes the same seeds.
 */
@Tag("long")
final class KnownMutantsTest {
    private static final String SEEDS = "200";
    private static final String MINUTES = "10";
    private static final int MUTANTS_MIN = 50;

    @Test
    @SuppressWarnings("SystemOut")
    void everyMutantIsKilledByItsExpectedInvariant() {
        System.setProperty("jangada.root", Path.of("..").toAbsolutePath().normalize().toString());
        PrintStream before = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        int status;
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            status = Main.run("sim", "--mutants", "--seeds", SEEDS, "--minutes", MINUTES);
        } finally {
            System.setOut(before);
        }
        String text = output.toString(UTF_8);
        assertThat(status).as(text).isZero();
        assertThat(text).as("killed by the expected invariant").doesNotContain(" unexpected");
        assertThat(text.lines()).hasSizeGreaterThan(MUTANTS_MIN);
    }
}
