package io.jangada.cli.args;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.cli.TestCommands;
import io.jangada.cli.args.CommandDefinition.Trait;
import io.jangada.server.support.CommandResult;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;

/** The help pages and the completion script. */
final class HelpTest {
    private static Stream<CommandDefinition> withSubcommands(CommandDefinition command) {
        return Stream.concat(
                Stream.of(command),
                command.subcommands().stream().flatMap(HelpTest::withSubcommands));
    }

    @Test
    void everyCommandHasAPageThatFits80Columns() {
        List<CommandDefinition> commands = withSubcommands(CommandSpecs.root()).skip(1).toList();
        assertThat(commands).hasSizeGreaterThan(100);
        for (CommandDefinition command : commands) {
            CommandResult help =
                    TestCommands.run(command.path().replace("jangada", "help").split(" "));
            assertThat(help.exit()).as(help.err()).isZero();
            assertThat(help.out()).startsWith("Usage: " + command.path());
            assertThat(help.out().contains("global flags")).isEqualTo(!command.is(Trait.STRICT));
            assertThat(help.out().lines()).allMatch(line -> line.length() <= 80);
            command.subcommands()
                    .forEach(each -> assertThat(help.out()).contains("\n  " + each.name() + " "));
        }
    }

    @Test
    void subcommandShowsTheFlagsAndExamplesOfItsGroup() {
        assertThat(TestCommands.run("endpoint", "status", "-h").out())
                .contains("--cluster", "Examples:\n  jangada endpoint status -w table\n")
                .doesNotContain("endpoint health");
    }

    @Test
    void helpFlagsListsTheGlobalFlags() {
        assertThat(TestCommands.run("help", "flags").out())
                .contains("Global flags:", "-w, --write-out=<format>")
                .doesNotContain("--keepalive-time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "--help", "help help", "help --help", "-h -h"})
    void helpAlonePrintsTheOverview(String line) {
        assertThat(TestCommands.run(line.split(" ")))
                .isEqualTo(TestCommands.run())
                .isEqualTo(new CommandResult(0, Overview.page(), ""));
    }

    @Test
    void overviewNamesEveryCommand() {
        String page = Overview.page(/* isClone= */ false);
        CommandSpecs.root()
                .subcommands()
                .forEach(command -> assertThat(page).contains(" " + command.name() + " "));
        assertThat(page).containsPattern("\n  member list .* readmit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bench", "example", "sim", "explore", "dist", "JANGADA_JAVA_HOME"})
    void overviewHasDevelopmentCommandsOnlyInAClone(String word) {
        assertThat(Overview.page(/* isClone= */ true)).contains("\n  " + word + " ");
        assertThat(Overview.page(/* isClone= */ false)).doesNotContain("\n  " + word + " ");
    }

    @ParameterizedTest
    @CsvSource({
        "memb, member",
        "ser, server",
        "role grant-, grant-permission",
        "--endpoints h:1 get --print, --print-value-only",
        "get --endp, --endpoints",
        "snapshot re, restore",
        "snapshot restore --data, --data-dir",
        "raft members add --endp, --endpoint",
        "verify --bl, --black-box"
    })
    void bashCompletes(String line, String expected) throws IOException {
        String script =
                TestCommands.run("completion", "bash").out()
                        + "COMP_WORDS=(jangada "
                        + line
                        + "); COMP_CWORD="
                        + line.split(" ", -1).length
                        + "; _complete_jangada; echo \"${COMPREPLY[*]}\"\n";
        Process shell = new ProcessBuilder("bash").redirectErrorStream(true).start();
        try (OutputStream in = shell.getOutputStream()) {
            in.write(script.getBytes(UTF_8));
        }
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8))
                .isEqualTo(expected + "\n");
    }

    @Test
    void completionNeedsBashOrZsh() {
        assertThat(TestCommands.run("completion", "zsh").out()).contains("bashcompinit");
        assertThat(TestCommands.run("completion", "fish").err())
                .contains("completion expects one argument, bash or zsh");
    }
}
