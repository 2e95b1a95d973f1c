package io.jangada.simtools;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.sim.seed.Family;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;

/** Tests how the command line accepts and shows the names of families. */
final class FamilyOptionTest {
    @Test
    void helpListsEveryFamily() {
        String help = new CommandLine(new SimCommand()).setUsageHelpWidth(1000).getUsageMessage();

        assertThat(help).contains("One of: " + Family.words() + ".");
    }

    @Test
    @SuppressWarnings("SystemOut")
    void acceptsAliasAndPrintsDisplayName(@TempDir Path folder) {
        String progress = folder.resolve("progress.json").toString();
        PrintStream before = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, UTF_8));
        try {
            assertThat(Main.run("sim", "--family", "lies", "--seeds", "1", "--progress", progress))
                    .isZero();
        } finally {
            System.setOut(before);
        }

        assertThat(output.toString(UTF_8)).contains(" of family lost-writes ");
    }
}
