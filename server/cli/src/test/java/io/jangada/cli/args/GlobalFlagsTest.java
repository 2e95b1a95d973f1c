package io.jangada.cli.args;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.cli.mirror.MirrorCommand;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.internal.ClientTlsConfig;
import io.jangada.client.internal.Endpoint;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests how global flags and their environment variables combine. */
final class GlobalFlagsTest {

    private static GlobalFlags settings(Map<String, String> environment, String... arguments) {
        return GlobalFlags.of(CommandParser.parse(List.of(arguments)), environment);
    }

    private static boolean usesTls(GlobalFlags settings, String endpoint) {
        return settings.tls().isEnabledFor(Endpoint.parse(endpoint));
    }

    @Test
    void refusesToLoseTheEndpointsOrTls() {
        for (String variable : List.of("ETCDCTL_ENDPOINT", "ETCDCTL_CA_FILE", "etcdctl_cert")) {
            assertThatThrownBy(() -> settings(Map.of(variable, "a")))
                    .hasMessageStartingWith("unknown environment variable " + variable);
        }
        assertThatThrownBy(() -> settings(Map.of("ETCDCTL_CACERT", "ca"), "--cacert="))
                .hasMessage("empty string is passed to --cacert option");

        Map<String, String> both =
                Map.of("ETCDCTL_CA_FILE", "a", "ETCDCTL_CACERT", "a", "ETCDCTL_ENDPOINT", "a:1");
        assertThat(settings(both, "--endpoints=h:1").endpoints()).containsExactly("h:1");
    }

    @Test
    void refusesAPipedPasswordInAnotherEncoding() {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16BE)) {
            byte[] input = "\uFEFFsecret\r\n".getBytes(charset);
            OutputStream output = OutputStream.nullOutputStream();
            CommandConsole console =
                    new CommandConsole(new ByteArrayInputStream(input), output, output);
            assertThatThrownBy(() -> settings(Map.of(), "--user=root").login(console))
                    .hasMessageContaining("byte order mark");
        }
    }

    @Test
    void insecureTransportFalseUsesTlsUnlessSchemeIsHttp() {
        GlobalFlags secure = settings(Map.of(), "--insecure-transport=false");
        assertThat(usesTls(secure, "h:1")).isTrue();
        assertThat(usesTls(secure, "http://h:1")).isFalse();
        assertThat(secure.tls().caCertificates()).isNull();
        assertThat(usesTls(settings(Map.of()), "h:1")).isFalse();
        assertThat(usesTls(settings(Map.of(), "--insecure-transport"), "h:1")).isFalse();
    }

    @Test
    void mirrorDestinationHasItsOwnTlsFlag() {
        assertThat(destinationTls("--insecure-transport=false").isEnabledFor(Endpoint.parse("h:1")))
                .isFalse();
        assertThat(
                        destinationTls("--dest-insecure-transport=false")
                                .isEnabledFor(Endpoint.parse("h:1")))
                .isTrue();
    }

    private static ClientTlsConfig destinationTls(String flag) {
        CommandFlags flags = CommandParser.parse(List.of("make-mirror", flag, "h:1"));
        CommandConsole console =
                new CommandConsole(InputStream.nullInputStream(), System.out, System.err);
        return new MirrorCommand(
                        flags,
                        GlobalFlags.of(flags, Map.of()),
                        console,
                        MirrorCommand.REPORT_INTERVAL)
                .destinationTls();
    }

    @Test
    void rejectsClientCertificateWithoutKeyOnlyIfTlsIsUsed() {
        ClientTlsConfig tls = settings(Map.of(), "--cert=pom.xml").tls();
        assertThatThrownBy(() -> GlobalFlags.clientBuilder(List.of("127.0.0.1:1"), tls))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("the key is missing");
        assertThatCode(() -> GlobalFlags.clientBuilder(List.of("http://127.0.0.1:1"), tls))
                .doesNotThrowAnyException();
    }

    @Test
    void flagOverridesItsVariable() {
        Map<String, String> variables =
                Map.of("ETCDCTL_INSECURE_TRANSPORT", "false", "ETCDCTL_HEX", "true");
        assertThat(usesTls(settings(variables), "h:1")).isTrue();
        assertThat(settings(variables).hex()).isTrue();
        GlobalFlags other = settings(variables, "--insecure-transport=true", "--hex=false");
        assertThat(usesTls(other, "h:1")).isFalse();
        assertThat(other.hex()).isFalse();
    }

    @Test
    void acceptsNonAsciiVariables() {
        GlobalFlags settings =
                settings(
                        Map.of(
                                "ETCDCTL_USER", "jo\u00e3o:\u00e7",
                                "ETCDCTL_CACERT", "/caf\u00e9.crt",
                                "ETCDCTL_DIAL_TIMEOUT", "5000\u00b5s"));
        assertThat(settings.user())
                .isEqualTo(new GlobalFlags.Login("jo\u00c3\u00a3o", "\u00c3\u00a7"));
        assertThat(settings.tls().caCertificates()).isEqualTo(Path.of("/caf\u00e9.crt"));
        assertThat(settings.dialTimeout()).isEqualTo(Duration.ofMillis(5));
        assertThat(settings(Map.of(), "--dial-timeout", ByteText.of("5000\u00b5s")).dialTimeout())
                .isEqualTo(Duration.ofMillis(5));
    }
}
