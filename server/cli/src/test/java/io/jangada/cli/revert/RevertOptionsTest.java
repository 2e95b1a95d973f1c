package io.jangada.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.args.CommandParser;
import io.jangada.cli.text.CommandException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class RevertOptionsTest {
    private static RevertOptions parse(String flags) {
        return RevertOptions.of(CommandParser.parse(List.of(("revert " + flags).split(" "))));
    }

    @ParameterizedTest
    @CsvSource({
        "--to-revision 2, needs a --prefix that is not empty",
        "--prefix= --to-revision 2, needs a --prefix that is not empty",
        "--prefix= --all-keys --to-revision 2, --all-keys excludes --prefix",
        "--pattern a --all-keys --to-revision 2, --all-keys excludes --prefix and --pattern",
        "--prefix a --prefix= --to-revision 2, needs a --prefix that is not empty",
        "--prefix a --pattern= --to-revision 2, such a --pattern",
        "--prefix p --to-revision 2 --to-revision 3, --to-revision takes one value",
        "--prefix p --from a --from b, --from takes one value",
        "--prefix p --from a --to-time x --to-time y, --to-time takes one value",
        "--prefix p --from a --base-revision 2 --base-revision 3, --base-revision takes one value",
        "--prefix p --to-revision 2 --backup-key-file k, --backup-key-file needs --from",
        "p --to-revision 2, accepts no arguments",
        "--prefix p, needs --to-revision",
        "--prefix p --to-revision 0, --to-revision must be a positive integer",
        "--prefix p --to-revision 2 --base-revision=, --base-revision must be a positive integer",
        "--prefix p --to-revision 2 --max-txn-ops -1, --max-txn-ops must be a positive integer",
        "--prefix p --to-revision 2 --from=, --from must not be empty",
        "--prefix p --from b --to-time=, --to-time must not be empty",
        "--prefix p --from b --to-time 2030-01-31T12:00:00Z --to-revision 2, not both"
    })
    void namesTheMistake(String flags, String message) {
        assertThatThrownBy(() -> parse(flags))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining(message);
    }

    @Test
    void selectsTheWholeStoreOnRequest() {
        assertThat(parse("--all-keys --to-revision 2").prefixes()).containsExactly("");
    }

    @Test
    void leavesTheAbbreviationOfRoleUnique() {
        assertThat(CommandParser.parse(List.of("r", "list")).command())
                .containsExactly("role", "list");
    }
}
