package io.jangada.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Fuzz;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Names;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/** Fuzzes certificates: one that parses has a stable common name and matches no other host. */
final class CertificateFuzzTest {
    private static final String NAME = "db.example";

    @TempDir private Path folder;

    private static X509Certificate read(byte[] bytes) throws CertificateException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(bytes));
    }

    private byte[] signed() throws IOException, CertificateException {
        TestCertificates certificates = new TestCertificates(folder).member(NAME);
        return read(Files.readAllBytes(certificates.file(NAME + ".crt"))).getEncoded();
    }

    @Test
    void readsNamesOfAValidCertificate() throws IOException, CertificateException {
        X509Certificate ours = read(signed());
        assertThat(Names.common(ours)).isEqualTo(NAME);
        assertThat(Names.hasHosts(ours)).isTrue();
    }

    @Test
    @Tag("fuzz")
    void mutatedCertificateIsRejectedOrHasStableNames() throws IOException, CertificateException {
        byte[] encoded = signed();
        Fuzz fuzz = new Fuzz();
        long refusals = 0;
        while (fuzz.nextRound()) {
            byte[] changed = fuzz.mutate(encoded, 0);
            try {
                X509Certificate one = read(changed);
                assertThat(Names.common(one)).isEqualTo(Names.common(read(changed)));
                assertThat(Names.covers(one, "other.example")).isFalse();
            } catch (CertificateException refused) {
                refusals++;
            }
        }
        assertThat(refusals).as("refused").isBetween(1L, fuzz.rounds() * 99 / 100);
    }
}
