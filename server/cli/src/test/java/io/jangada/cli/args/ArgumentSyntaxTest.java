package io.jangada.cli.args;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests that the command line accepts the argument orders and spellings that etcdctl accepts, with
 * the same meaning.
 */
final class ArgumentSyntaxTest {
    private static CommandFlags parse(String... arguments) {
        return CommandParser.parse(List.of(arguments));
    }

    private static GlobalFlags settings(String... arguments) {
        return GlobalFlags.of(parse(arguments), Map.of());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --prefix=true get k | get | --prefix | true | [k]
                    --limit 1 get k --prefix | get | --limit | 1 | [k]
                    --keys-only --prefix=true get k | get | --keys-only | true | [k]
                    --cluster=true endpoint health | endpoint health | --cluster | true | []
                    lease --keys=true timetolive 1 | lease timetolive | --keys | true | [1]
                    member -w json list | member list | --write-out | json | []
                    -wjson get k | get | --write-out | json | [k]
                    --hex get k | get | --hex | true | [k]
                    --password get get k | get | --password | get | [k]
                    --password -w get k | get | --password | -w | [k]
                    --password a=b get k | get | --password | a=b | [k]
                    --password --hex=1 get k | get | --password | --hex=1 | [k]
                    get k --prefix=1 | get | --prefix | true | [k]
                    get k --prefix=F | get | --prefix | false | [k]
                    txn -iwjson | txn | --write-out | json | []
                    get k --limit 1 --limit=2 | get | --limit | 2 | [k]
                    member | member | --help | true | []
                    get --unknown -h | get | --help | true | []
                    txn -i=t | txn | --interactive | true | []
                    put --prev-kv -- --hex=1 -w | put | --prev-kv | true | [--hex=1, -w]
                    put k -5 --prev-kv | put | --prev-kv | true | [k, -5]
                    put help get --prev-kv | put | --prev-kv | true | [help, get]
                    mem li -w json | member list | --write-out | json | []
                    compac 1 --physical | compaction | --physical | true | [1]
                    --endpoints h:1 help member add | member add | --help | true | []
                    """)
    void findsCommandFlagAndArguments(
            String line, String command, String flag, String value, String arguments) {
        CommandFlags flags = parse(line.split(" "));
        assertThat(String.join(" ", flags.command())).isEqualTo(command);
        assertThat(flags.values().get(flag)).hasToString(value);
        assertThat(flags.arguments()).hasToString(arguments);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--prefix get del",
                "--unknown get del",
                "de k",
                "--endpoints defrag",
                "put --lease -- k v",
                "lease -",
                "snapshot s f",
                "get k --prefix=yes"
            })
    void rejectsAmbiguousCommandLine(String line) {
        assertThatThrownBy(() -> parse(line.split(" "))).isInstanceOf(CommandException.class);
    }

    @Test
    void keepsAnEmptyValueApartFromTheNextArgument() {
        CommandFlags flags = parse("--password", "", "get", "--order", "", "k");
        assertThat(flags.text("--password", "absent")).isEmpty();
        assertThat(flags.arguments()).containsExactly("k");
    }

    @ParameterizedTest
    @ValueSource(strings = {"16", "+16", "0x10", "020", "0o20", "0b1_0000", "1_6"})
    void readsGoIntegers(String text) {
        assertThat(parse("get", "k", "--limit", text).number("--limit")).isEqualTo(16);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1,b:2,", ",a:1,,b:2", " a:1, b:2 ", "\"a:1\",\"b:2\""})
    void readsAnEndpointList(String list) {
        assertThat(settings("--endpoints", list).endpoints()).containsExactly("a:1", "b:2");
        assertThat(GlobalFlags.of(parse(), Map.of("ETCDCTL_ENDPOINTS", list)).endpoints())
                .containsExactly("a:1", "b:2");
    }

    @Test
    void combinesRepeatedEndpointFlags() {
        assertThat(settings("--endpoints=a:1", "get", "k", "--endpoints=b:2").endpoints())
                .containsExactly("a:1", "b:2");
    }

    @Test
    void rejectsEmptyEndpointListInsteadOfUsingDefault() {
        assertThatThrownBy(() -> settings("--endpoints=", "get", "k"))
                .hasMessageContaining("--endpoints");
    }

    @ParameterizedTest
    @CsvSource({
        "+5s, 5000",
        "5000\u03bcs, 5",
        "1ns, 1",
        "0, 2147483647",
        "0s, 2147483647",
        "-1s, 2147483647",
        "500000h, 2147483647"
    })
    void readsADialTimeout(String text, long millis) {
        assertThat(settings("--dial-timeout", ByteText.of(text)).dialTimeout())
                .isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recover b.db --yes --data-dir --keep-revisions",
                "diff 3 now --prefix --hex",
                "revert --to-revision 2 --prefix --yes"
            })
    void ownCommandTakesNoFlagForAValue(String line) {
        assertThatThrownBy(() -> parse(line.split(" ")))
                .hasMessageContaining("flag needs an argument");
    }

    @ParameterizedTest
    @ValueSource(strings = {"help demo --port", "-h raft status --endpoint"})
    void malformedRequestForHelpSelectsNoTool(String line) {
        assertThat(CommandParser.selectsTool(List.of(line.split(" ")))).isFalse();
    }
}
