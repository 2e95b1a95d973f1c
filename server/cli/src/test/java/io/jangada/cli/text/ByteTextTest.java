package io.jangada.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.ClientVersion;
import io.jangada.cli.output.JsonObjectWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the command line's formatting and quoting of byte strings. */
final class ByteTextTest {

    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "999, 999ns",
        "1000000, 1ms",
        "1384693, 1.384693ms",
        "5006383441, 5.006383441s",
        "60000000000, 1m0s",
        "90500000000, 1m30.5s",
        "3600000000000, 1h0m0s"
    })
    void formatsDurationsLikeGo(long nanos, String text) {
        assertThat(ByteText.formatDuration(nanos)).isEqualTo(text);
    }

    @Test
    void formatsMicrosecondsWithMicroSign() {
        assertThat(ByteText.decode(ByteText.formatDuration(914_607))).isEqualTo("914.607µs");
    }

    @Test
    void quotingEscapesWhatCannotBePrinted() {
        assertThat(ByteText.quote(ByteText.of("a\"\\\n\u0001\u007fé\u2028\uE000\uD83D\uDE00")))
                .isEqualTo(ByteText.of("\"a\\\"\\\\\\n\\x01\\x7fé\\u2028\\ue000\uD83D\uDE00\""));
        assertThat(ByteText.quote("\u00ff\u00c3")).isEqualTo("\"\\xff\\xc3\"");
        assertThat(ByteText.quote("\u0007\b\t\u000b\f\r")).isEqualTo("\"\\a\\b\\t\\v\\f\\r\"");
    }

    @Test
    void everyByteSurvivesQuotingAndUnquoting() {
        StringBuilder all = new StringBuilder();
        for (int b = 0; b < 256; b++) {
            all.append((char) b);
        }
        assertThat(new GoStringScanner(ByteText.quote(all.toString())).nextString())
                .isEqualTo(all.toString());
    }

    @Test
    void unquotesGoEscapes() {
        assertThat(new GoStringScanner("\"\\101\\x42\\u0043\\U00000044\"").nextString())
                .isEqualTo("ABCD");
        assertThat(new GoStringScanner("`a\\b`").nextString()).isEqualTo("a\\b");
        for (String malformed :
                new String[] {"", "x", "\"x", "`x", "\"\\q\"", "\"\\x4\"", "\"\\u12\""}) {
            assertThatThrownBy(() -> new GoStringScanner(malformed).nextString())
                    .isInstanceOf(CommandException.class);
        }
        assertThatThrownBy(() -> new GoStringScanner("\"\\Uffffffff\"").nextString())
                .isInstanceOf(CommandException.class);
    }

    @Test
    void jsonEscapesHtmlCharacters() {
        assertThat(JsonObjectWriter.quote("<a href=\"x\">&\u2028\n\u0001"))
                .isEqualTo("\"\\u003ca href=\\\"x\\\"\\u003e\\u0026\\u2028\\n\\u0001\"");
    }

    @Test
    void versionMatchesPom() throws Exception {
        assertThat(Files.readString(Path.of("pom.xml")))
                .contains("<version>" + ClientVersion.NUMBER + "</version>");
    }
}
