package io.jangada.client.cli.args;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Tests that the plain parser takes the usual lines, and reads them exactly as picocli does. */
final class PlainCommandParserTest {
    private static final List<String> WORDS =
            List.of(
                    "k", "a b", "k=v", "", "-", "--", "-5", "get", "list", "help", "true", "false",
                    "1", "a,b", ",a,,b,", ",", "\"a,b\"", "a\\,b", "@file", "${x}", "--hex");

    private final CommandLine picocli = PicocliModel.all();
    private final Random random = new Random(1);

    private void assertParsedAlike(@Nullable CommandFlags plain, List<String> line) {
        assertThat(plain)
                .as("%s", line)
                .isEqualTo(PicocliParser.flags(PicocliParser.parse(picocli, line)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get k",
                "--endpoints a:1,b:2 get --prefix k --limit=10 -w json",
                "put --lease 1f -- k --v",
                "endpoint --cluster status --hex=false",
                "lock name -- sh -c true"
            })
    void parsesUsualLine(String text) {
        List<String> line = List.of(text.split(" "));
        assertParsedAlike(PlainCommandParser.parse(line), line);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get -h", "--help get k", "help get", "member", "--hex", "ge k"})
    void leavesHelpAndAbbreviationsToPicocli(String text) {
        assertThat(PlainCommandParser.parse(List.of(text.split(" ")))).isNull();
    }

    @Test
    void agreesWithPicocliOnEveryLineThatItAccepts() {
        int accepted = 0;
        CommandDefinition root = CommandSpecs.root();
        for (int i = 0; i < 4000; i++) {
            List<String> line = randomLine(root);
            CommandFlags plain = PlainCommandParser.parse(line);
            if (plain != null) {
                assertParsedAlike(plain, line);
                accepted++;
            }
        }
        assertThat(accepted).isGreaterThan(500);
    }

    /** Returns the words of a command, with its flags and other words inserted anywhere. */
    private List<String> randomLine(CommandDefinition root) {
        List<String> line = new ArrayList<>();
        List<FlagDefinition> flags = new ArrayList<>(root.inheritedFlags());
        for (CommandDefinition command = root; !command.subcommands().isEmpty(); ) {
            command = pick(command.subcommands());
            line.add(command.name());
            flags.addAll(command.inheritedFlags());
            flags.addAll(command.flags());
        }
        // Few different flags, so that they repeat.
        List<FlagDefinition> chosen = List.of(pick(flags), pick(flags), flags.getFirst());
        for (int left = random.nextInt(4); left >= 0; left--) {
            String flag = pick(pick(chosen).names());
            line.addAll(
                    random.nextBoolean() ? line.size() : random.nextInt(line.size()),
                    switch (random.nextInt(4)) {
                        case 0 -> List.of(flag);
                        case 1 -> List.of(flag, pick(WORDS));
                        case 2 -> List.of(flag + "=" + pick(WORDS));
                        default -> List.of(pick(WORDS));
                    });
        }
        return line;
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
