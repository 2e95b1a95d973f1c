package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Files with a key or a password, as editors and shells save them. */
final class SecretFilesTest {
    private static final String KEY = "0123456789abcdef".repeat(4);

    @TempDir private Path folder;

    private Path file(String text, String charset) throws IOException {
        return Files.writeString(folder.resolve("secret"), text, Charset.forName(charset));
    }

    private static String password(Path file) throws StartupException {
        List<String> flags =
                List.of("--follow=h:1", "--follow-user=root", "--follow-password-file=" + file);
        return Objects.requireNonNull(
                        StandbyFlags.read(Flags.read(flags, Map.of()), new ArrayList<>()))
                .password();
    }

    private static String keyId(Path file) throws StartupException {
        return ContinuousBackupConfig.readKeys(file.toString()).describe();
    }

    private List<String> hmacWarnings(String text, String charset) throws Exception {
        String flag = "--auth-token=jwt,sign-method=HS256,priv-key=" + file(text, charset);
        List<String> warnings = new ArrayList<>();
        assertThat(AuthTokenFlag.read(Flags.read(List.of(flag), Map.of()), warnings)).isNotNull();
        return warnings.stream().filter(line -> line.contains("the same bytes")).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkAndCrLfChangeNoPasswordOrBackupKey(String charset) throws Exception {
        assertThat(password(file("\ufeffs\u00e9 c\r\n\r\n", charset))).isEqualTo("s\u00e9 c");
        String clean = keyId(file(KEY, "UTF-8"));
        assertThat(keyId(file("\ufeff" + KEY + " \r\n\ufeff# old\r\n", charset))).isEqualTo(clean);
    }

    @Test
    void commentOfABackupKeyMayHaveAnyEncoding() throws Exception {
        String clean = keyId(file(KEY, "UTF-8"));
        assertThat(keyId(file(KEY + " # mar\u00e7o\n", "ISO-8859-1"))).isEqualTo(clean);
    }

    @Test
    void refusesAPasswordThatMayNotBeTheIntendedOne() {
        assertThatThrownBy(() -> password(file("secret \r\n", "UTF-8")))
                .hasMessageContaining("stray SPACE");
        assertThatThrownBy(() -> password(file("secret", "UTF-16LE")))
                .hasMessageContaining("stray NULL");
        assertThatThrownBy(() -> password(file("s\u00e9cret", "ISO-8859-1")))
                .hasMessageEndingWith("save it as UTF-8");
        assertThatThrownBy(() -> password(file("\nsecret", "UTF-8")))
                .hasMessageEndingWith("has no password in its first line");
        assertThatThrownBy(() -> password(file("s".repeat(TextFile.SECRET_BYTES_MAX + 1), "UTF-8")))
                .hasMessageEndingWith("larger than 65536 bytes");
    }

    @Test
    void namesInvisibleBytesOfAnHmacSecret() throws Exception {
        assertThat(hmacWarnings(KEY + "\n", "UTF-8")).isEmpty();
        assertThat(hmacWarnings("\u0001\u0090" + KEY + "\n", "ISO-8859-1")).isEmpty();
        assertThat(hmacWarnings(KEY + "\r\n", "UTF-8")).hasSize(1);
        assertThat(hmacWarnings("\ufeff" + KEY, "UTF-8")).hasSize(1);
        assertThat(hmacWarnings("\ufeff" + KEY, "UTF-16LE")).hasSize(1);
    }
}
