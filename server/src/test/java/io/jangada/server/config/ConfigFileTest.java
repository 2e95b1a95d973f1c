package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Configuration files that etcd accepts, with the meaning that they have there. */
final class ConfigFileTest {
    @TempDir private Path folder;

    /** A semicolon in {@code text} stands for a line break. */
    private Flags read(String text) throws IOException, StartupException {
        return read(Files.writeString(folder.resolve("etcd.yml"), text.replace(';', '\n')));
    }

    private static Flags read(Path file) throws StartupException {
        return Flags.read(List.of("--config-file=" + file), Map.of());
    }

    @Test
    void socketOptionsAreTheSocketFlags() throws Exception {
        Flags flags = read("socket-options:;  reuse-port: yes;  reuse-address: true;  linger: 1");

        assertThat(flags.warnings())
                .contains(
                        "--socket-reuse-port is accepted and has no effect",
                        "--socket-reuse-address is accepted and has no effect");
        assertThat(flags.warnings())
                .filteredOn(line -> line.contains("not a known setting"))
                .singleElement()
                .asString()
                .startsWith("socket-options.linger in ");
        assertThat(flags.notUnderstood()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    x: &a {client-cert-auth: on};client-transport-security: {<<: *a} | client-cert-auth | true
                    x: &a {auto-tls: y};z: &b {<<: *a};peer-transport-security: {<<: *b} | peer-auto-tls | true
                    x: &a {client-transport-security: {cert-file: c}};<<: *a | cert-file | c
                    client-transport-security: &a {key-file: k};peer-transport-security: *a | peer-key-file | k
                    Client-Transport-Security: {Trusted-CA-File: ca} | trusted-ca-file | ca
                    <<: {data-dir: a} | data-dir | a
                    <<: {name: a};name: b | name | b
                    <<: [{name: a}, {name: b}] | name | a
                    <<: {name: a};name: | name | ``
                    name: ~ | name | ``
                    name: 'null' | name | null
                    name: 010 | name | 010
                    name: a;---; | name | a
                    %YAML 1.1;---;name: a;...; | name | a
                    name:\ta\t# a comment | name | a
                    {;\t"name":\t"a",;\t"data-dir": "/d";} | data-dir | /d
                    grpc-keepalive-interval: 7.2e+12 | grpc-keepalive-interval | 7200000000000ns
                    grpc-keepalive-interval: -1 | grpc-keepalive-interval | -1ns
                    grpc-keepalive-interval: 5s | grpc-keepalive-interval | 5s
                    self-signed-cert-validity: 0 | self-signed-cert-validity | ``
                    cipher-suites: [] | cipher-suites | ``
                    log-outputs:;- a;- b | log-outputs | a,b
                    peer-transport-security: | peer-cert-file | ``
                    peer-transport-security: {ca-file: , peer-client-cert-auth: false} | peer-client-cert-auth | ``
                    """)
    void readsValue(String text, String flag, String expected) throws Exception {
        Flags flags = read(text);
        assertThat(flags.values().getOrDefault(flag, "")).isEqualTo(expected);
        assertThat(flags.warnings()).isEmpty();
        assertThat(flags.notUnderstood()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    name: a;name: b | name | b | sets name again
                    name: a;<<: {name: b} | name | b | sets name again
                    name: a;---;name: b | name | a | only the first YAML document
                    cert-file: a;client-transport-security: {cert-file: b} | cert-file | b | overrides
                    client-transport-security: {ca-file: a} | trusted-ca-file | '' | has no effect
                    peer-transport-security: {peer-client-cert-auth: true} | peer-client-cert-auth | '' | has no effect
                    """)
    void readsValueAndWarns(String text, String flag, String expected, String warning)
            throws Exception {
        Flags flags = read(text);
        assertThat(flags.values().getOrDefault(flag, "")).isEqualTo(expected);
        assertThat(flags.warnings()).singleElement().asString().contains(warning);
        assertThat(flags.notUnderstood()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "1.048576e+07, 10485760",
        "1.048576e+06, 1048576",
        "1024.0, 1024",
        "0x400, 1024",
        "1_024, 1024"
    })
    void readsYamlNumbers(String text, int expected) throws Exception {
        assertThat(ConfigLoader.load(read("max-request-bytes: " + text)).requestBytesMax())
                .isEqualTo(expected);
    }

    @Test
    void readsAQuotaThatATemplateWroteAsAFloat() throws Exception {
        assertThat(ConfigLoader.load(read("quota-backend-bytes: 8.589934592e+09")).quotaBytes())
                .isEqualTo(8L << 30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsAByteOrderMarkAndCrLf(String charset) throws Exception {
        String text = "\ufeffname: \u00e9\r\nclient-transport-security:\r\n  auto-tls: true\r\n";
        Path file = Files.writeString(folder.resolve("etcd.yml"), text, Charset.forName(charset));
        assertThat(read(file).values()).isEqualTo(Map.of("name", "\u00e9", "auto-tls", "true"));
    }

    @Test
    void keepsATabInsideAValueAndRefusesOneThatIndents() throws Exception {
        assertThat(read("name:\t'a\tb'\t;\t;data-dir: d").text(ServerFlags.NAME)).isEqualTo("a\tb");
        assertThatThrownBy(() -> read("client-transport-security:;\tclient-cert-auth: true"))
                .hasMessageContaining("is not YAML")
                .hasMessageContaining("line 2");
    }

    @Test
    void keepsACommaInsideAnAllowedCommonName() throws Exception {
        Flags flags = read("peer-transport-security: {allowed-cn: ['Acme, Inc.', db]}");
        assertThat(flags.list(ServerFlags.PEER_CERT_ALLOWED_CN))
                .containsExactly("Acme, Inc.", "db");
    }

    @Test
    void resolvesADoublingChainOfMergesOnce() throws Exception {
        StringBuilder text = new StringBuilder("m0: &m0 {name: a};");
        for (int i = 1; i <= 24; i++) {
            text.append("m%1$d: &m%1$d {<<: [*m%2$d, *m%2$d]};".formatted(i, i - 1));
        }
        // The repeated key is reported each time that its mapping is resolved.
        Flags flags = read(text.toString().replace("{name: a}", "{name: a, name: b}") + "<<: *m24");
        assertThat(flags.text(ServerFlags.NAME)).isEqualTo("b");
        assertThat(flags.warnings()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    client-transport-security: {client-cert-auht: true} | client-transport-security.client-cert-auht
                    peer-transport-security: {trusted_ca_file: ca} | peer-transport-security.trusted_ca_file
                    client-transport-security: [{client-cert-auth: true}] | client-transport-security
                    client_transport_security: {client-cert-auth: true} | client_transport_security
                    ClientTLSInfo: {CRLFile: a} | clienttlsinfo
                    datadir: /var/lib/etcd | datadir
                    data-dir: {{ directory }} | data-dir
                    """)
    void refusesACriticalSettingThatIsNotUnderstood(String text, String key) {
        assertThatThrownBy(() -> ConfigLoader.load(read(text)))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith(key + " in " + folder);
    }

    @Test
    void memberWithDataOnlyWarnsOfACriticalSetting() throws Exception {
        Path data = folder.resolve("data");
        TestMember.start(data).close();
        Flags flags = read("data-dir: " + data + ";peer-transport-security: {typo: true}");
        assertThat(ConfigLoader.load(flags).warnings())
                .anyMatch(line -> line.startsWith("peer-transport-security.typo in "));
    }
}
