package io.jangada.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.server.config.CipherFlags;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.TestMember;
import io.jangada.testing.frontend.OnBothTlsProviders;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Lists of cipher suites that etcd accepts. */
final class CipherSuitesTest extends OnBothTlsProviders {
    private static final String DISABLED = "TLS_RSA_WITH_AES_128_GCM_SHA256";
    private static final String ENABLED = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    @TempDir private Path folder;
    private final List<String> warnings = new ArrayList<>();

    private List<String> suites(String names, String... protocols) throws StartupException {
        Flags flags = Flags.read(List.of("--cipher-suites=" + names), Map.of());
        return CipherFlags.suites(flags, List.of(protocols), warnings);
    }

    @Test
    void dropsASuiteThatTheJdkHasDisabled() throws Exception {
        assertThat(suites(DISABLED + ", " + ENABLED + ",", "TLSv1.2")).containsExactly(ENABLED);
        assertThat(warnings).singleElement().asString().contains(DISABLED);
    }

    @Test
    void doesNotFallBackToTheDefaultsWhenNoSuiteIsLeft() throws Exception {
        assertThat(suites(DISABLED, "TLSv1.3", "TLSv1.2"))
                .isNotEmpty()
                .noneMatch(suite -> suite.contains("_WITH_"));
        assertThat(warnings).last().asString().endsWith("clients need TLS 1.3");
    }

    /** HTTP/2 discourages the CBC suites, but etcd serves them if they are listed. */
    @ParameterizedTest
    @ValueSource(strings = {DISABLED, "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA," + ENABLED})
    void memberServesTls12With(String suites) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db");
        List<String> flags =
                certificates.clientTlsFlags(
                        "db", "--tls-max-version=TLS1.2", "--cipher-suites=" + suites);
        try (TestMember member =
                        TestMember.start(folder.resolve("data"), flags.toArray(String[]::new));
                Client client =
                        certificates
                                .clientBuilder(member.address())
                                .timeout(Duration.ofMinutes(1))
                                .build()) {
            assertThat(client.put("k", "v").header().revision()).isPositive();
        }
    }
}
