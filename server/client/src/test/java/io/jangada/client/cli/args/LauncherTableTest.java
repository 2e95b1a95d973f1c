package io.jangada.client.cli.args;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Holds the launcher, which routes commands and prints its help without a JVM, to the table. */
final class LauncherTableTest {
    private static final Path LAUNCHER = Path.of("../../jangada");
    private static final String UPDATE_PROPERTY = "jangada.updateLauncher";
    private static final String START = "from the client's CommandSpecs.\n";
    private static final String END = "      # End of the generated cases.";
    private static final int NAMES_PER_LINE = 6;

    /** The global flags that the offline snapshot commands have too. */
    private static final Set<String> PASSED_ON = Set.of("--write-out", "--help");

    @Test
    void launcherSkipsTheGlobalFlags() throws IOException {
        String script = Files.readString(LAUNCHER);
        assertThat(script).contains(START, END);
        String cases =
                pattern(true) + ") [[ $word == *=* ]] || ((i++)) ;;\n" + pattern(false) + ") ;;\n";
        String expected =
                script.substring(0, script.indexOf(START))
                        + START
                        + cases
                        + script.substring(script.indexOf(END));
        if (Boolean.getBoolean(UPDATE_PROPERTY)) {
            Files.writeString(LAUNCHER, expected);
        }
        assertThat(LAUNCHER)
                .as("run this test with -D%s=true", UPDATE_PROPERTY)
                .hasContent(expected);
    }

    @Test
    void overviewNamesEveryCommand() throws IOException {
        String script = Files.readString(LAUNCHER);
        for (CommandDefinition command : CommandSpecs.root().subcommands()) {
            assertThat(script)
                    .containsPattern("('  |See also the (\\w+ and )?)" + command.name() + " ");
        }
    }

    private static String pattern(boolean takesValue) {
        List<String> names =
                CommandSpecs.root().flags().stream()
                        .filter(flag -> flag.takesValue() == takesValue)
                        .filter(flag -> !PASSED_ON.contains(flag.longName()))
                        .flatMap(flag -> flag.names().stream())
                        .toList();
        List<String> lines = new ArrayList<>();
        for (int at = 0; at < names.size(); at += NAMES_PER_LINE) {
            lines.add(
                    String.join(
                            " | ", names.subList(at, Math.min(at + NAMES_PER_LINE, names.size()))));
        }
        return "      " + String.join(" | \\\n        ", lines);
    }
}
