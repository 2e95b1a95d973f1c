package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.datadir.ConfigLoader;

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
        Flags flags = read("socket-options:;  reuse-port: yes;  reuse-address: true");

        assertThat(flags.warnings())
                .contains(
                        "--socket-reuse-port is accepted and has no effect",
                        "--socket-reuse-address is accepted and has no effect");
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
                    name: a;name: a | name | a
                    ---;---;name: a | name | a
                    secure: yes;client-transport-security: {secure: true} | secure | true
                    peer-transport-security: {peer-client-cert-auth: true} | peer-client-cert-auth | true
                    ca: &ca /ca;client-transport-security: {trusted-ca-file: *ca} | trusted-ca-file | /ca
                    discovery-config: {token: , client: {endpoints: [], dial-timeout: 2}} | name | ``
                    name: a\t# a comment | name | a
                    {;\t"name": "a",;\t"data-dir": "/d";} | data-dir | /d
                    grpc-keepalive-interval: 7.2e+12 | grpc-keepalive-interval | 7200000000000ns
                    grpc-keepalive-interval: -1 | grpc-keepalive-interval | -1ns
                    grpc-keepalive-interval: 5s | grpc-keepalive-interval | 5s
                    self-signed-cert-validity: 0 | self-signed-cert-validity | ``
                    cipher-suites: [] | cipher-suites | ``
                    log-outputs:;- a;- b | log-outputs | a,b
                    peer-transport-security: | peer-cert-file | ``
                    peer-transport-security: {ca-file: , peer-client-cert-auth: false} | peer-client-cert-auth | false
                    """)
    void readsValue(String text, String flag, String expected) throws Exception {
        Flags flags = read(text);
        assertThat(flags.values().getOrDefault(flag, "")).isEqualTo(expected);
        assertThat(flags.warnings()).isEmpty();
    }

    /** The keys of the sample files of etcd 3.4 to 3.6, and those that only its Config has. */
    @Test
    void startsWithTheKeysOfEtcd() throws Exception {
        String tls =
                ": {cert-file: , key-file: , client-cert-auth: false, trusted-ca-file: , auto-tls:"
                        + " false, allowed-cn: , allowed-hostname: , client-cert-file: ,"
                        + " client-key-file: , skip-client-san-verification: false};";
        String text =
                """
                name: 'default';data-dir: ;wal-dir: ;snapshot-count: 10000;max-snapshots: 5
                max-wals: 5;cors: ;discovery: ;discovery-fallback: 'proxy';discovery-proxy:
                discovery-srv: ;initial-cluster: ;strict-reconfig-check: false;enable-v2: true
                enable-pprof: true;proxy: 'off';proxy-failure-wait: 5000;proxy-read-timeout: 0
                debug: false;logger: zap;log-outputs: [stderr];force-new-cluster: false
                auto-compaction-retention: "1";tls-min-version: 'TLS1.2';socket-options: {}
                grpc-additional-server-options: ;next-cluster-version-compatible: true
                experimental-snapshot-catch-up-entries: 5000;experimental-enable-v2v3:
                """;
        Flags flags =
                read(text + "client-transport-security" + tls + "peer-transport-security" + tls);
        assertThat(ConfigLoader.load(flags).name()).isEqualTo("default");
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
        assertThat(read(file).values())
                .containsEntry("name", "\u00e9")
                .containsEntry("auto-tls", "true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
    void refusesAnotherEncoding(String charset) throws Exception {
        Path file =
                Files.writeString(
                        folder.resolve("etcd.yml"), "name: \u00e9\n", Charset.forName(charset));
        assertThatThrownBy(() -> read(file)).hasMessageEndingWith("save it as UTF-8");
    }

    @Test
    void keepsATabInsideAValueAndRefusesOneThatIndents() throws Exception {
        assertThat(read("name: 'a\tb'").text(ServerFlags.NAME)).isEqualTo("a\tb");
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
        assertThat(read(text + "<<: *m24").text(ServerFlags.NAME)).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    client-transport-security: {client-cert-auht: true} | did you mean client-cert-auth?
                    peer-transport-security: {trusted_ca_file: ca} | did you mean trusted-ca-file?
                    trusted_ca_file: ca | did you mean trusted-ca-file?
                    secuer: true | did you mean secure?
                    enable-consol: false | did you mean enable-console?
                    datadir: | did you mean data-dir?
                    experimental-trusted-cafile: ca | did you mean trusted-ca-file?
                    client_transport_security: {client-cert-auth: true} | did you mean client-transport-security?
                    client_transport_security: &a {auto-tls: true};peer-transport-security: *a | did you mean client-transport-security?
                    client-transport-security: {ca-file: a} | did you mean trusted-ca-file?
                    ClientTLSInfo: {CRLFile: a} | clienttlsinfo in
                    etcd: &unused {secure: true} | etcd in
                    config-file: other.yml | config-file in
                    socket-options: {linger: 1} | socket-options.linger in
                    peer-transport-security:;  auto-tls: true;  data-dir: d | peer-transport-security.data-dir in
                    peer-transport-security:;  auto-tls: true;trusted-ca-file: ca | indent it
                    client-transport-security: [{client-cert-auth: true}] | is not a mapping
                    data-dir: {{ directory }} | neither text nor a list
                    logger:;  secure: true | neither text nor a list
                    initial-cluster-token: >;  a;  secure: true | contains the setting secure
                    secure: true;secure: false | gives secure a second value in line 2
                    secure: true;Secure: | gives secure a second value in line 2
                    secure: true;<<: {secure: false} | gives secure a second value in line 2
                    client-transport-security: {trusted-ca-file: a};client-transport-security: {auto-tls: y} | a second value in line 2
                    name: a;---;secure: true | second YAML document in line 3
                    trusted-ca-file: a;client-transport-security: {trusted-ca-file: b} | give different values
                    discovery-config: {client: {endpoints: [a]}} | is not supported
                    wal-dir: /wal | is not supported
                    proxy: on | is not supported
                    """)
    void refusesAFileThatWouldLoseASetting(String text, String cause) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(folder.toString())
                .hasMessageContaining(cause);
    }
}
