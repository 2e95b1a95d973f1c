package io.jangada.cli.diff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.diff.DiffSide.Cluster;
import io.jangada.cli.diff.DiffSide.Stored;
import io.jangada.cli.text.CommandException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Set;

final class DiffSideTest {
    private static DiffSide parse(String text) {
        return DiffSide.parse(text, Set.of("7", "now", "./7", "b.db", "b.db@3", "")::contains);
    }

    @Test
    void numberAndNowNeverNameAFile() {
        assertThat(parse("7")).isEqualTo(new Cluster(List.of(), 7));
        assertThat(parse("now")).isEqualTo(new Cluster(List.of(), 0));
        assertThat(parse("./7")).isEqualTo(new Stored("./7", 0, null));
    }

    @Test
    void splitsOffAMomentUnlessAFileHasTheWholeName() {
        assertThat(parse("b.db@4")).isEqualTo(new Stored("b.db", 4, null));
        assertThat(parse("b.db@3")).isEqualTo(new Stored("b.db@3", 0, null));
        assertThat(parse("s3://b/p@2030-01-31T12:00:00Z"))
                .isEqualTo(new Stored("s3://b/p", 0, "2030-01-31T12:00:00Z"));
        assertThat(parse("a:1,https://b:2@9"))
                .isEqualTo(new Cluster(List.of("a:1", "https://b:2"), 9));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0",
                "-1",
                "99999999999999999999",
                "b.db@",
                "b.db@x",
                "missing.db",
                "a:1,",
                "a:1@12:00"
            })
    void refusesAnythingElse(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(CommandException.class);
    }
}
