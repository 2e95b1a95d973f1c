package io.jangada.cli.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.client.Client;
import io.jangada.server.support.TestMember;
import io.jangada.server.support.VersionProbe;
import io.jangada.tls.internal.Pem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** {@code certificates} creates everything that a TLS member and its clients need. */
final class CertificatesCommandTest {

    @TempDir private Path folder;
    @TempDir private Path data;

    private int run(String... more) {
        String[] arguments = new String[more.length + 2];
        arguments[0] = "certificates";
        arguments[1] = folder.toString();
        System.arraycopy(more, 0, arguments, 2, more.length);
        return ToolRunner.run(arguments);
    }

    private String file(String name) {
        return folder.resolve(name).toString();
    }

    private void assertAdmits(TestMember member, String name) throws Exception {
        assertThat(getVersion(member, name)).contains("etcdserver");
        try (Client client =
                Client.builder()
                        .endpoints(List.of("https://127.0.0.1:" + member.address().getPort()))
                        .caCertificates(Path.of(file("ca.crt")))
                        .certificate(Path.of(file(name + ".crt")), Path.of(file(name + ".key")))
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            assertThat(client.put("k", "v").header().revision()).isPositive();
        }
    }

    /** Uses no {@link Client}, which would retry until its timeout. */
    private void assertRejects(TestMember member, String name) {
        assertThatIOException().as(name).isThrownBy(() -> getVersion(member, name));
    }

    private String getVersion(TestMember member, String name) throws Exception {
        return VersionProbe.getVersion(folder, name, member.address().getPort());
    }

    @Test
    void memberAcceptsIssuedCertificatesAndRejectsRevokedOnes() throws Exception {
        assertThat(run("--member=127.0.0.1,db.example", "--client=root", "--client=app")).isZero();
        assertThat(run("--client=later")).isZero();
        assertThat(run("--client=app")).as("already exists").isEqualTo(1);
        assertThat(run("--client=../app")).isEqualTo(1);
        assertThat(run("--revoke=" + file("app.crt"))).isZero();
        try (TestMember member =
                TestMember.start(
                        data,
                        "--listen-client-urls=https://127.0.0.1:0",
                        "--advertise-client-urls=https://127.0.0.1:9",
                        "--cert-file=" + file("127.0.0.1.crt"),
                        "--key-file=" + file("127.0.0.1.key"),
                        "--trusted-ca-file=" + file("ca.crt"),
                        "--client-crl-file=" + file("revoked.crl"))) {
            assertAdmits(member, "root");
            assertAdmits(member, "later");
            assertRejects(member, "app");
            assertThat(run("--revoke=" + file("later.crt"))).isZero();
            assertRejects(member, "later");
            assertRejects(member, "app");
            assertAdmits(member, "root");
        }
    }

    @Test
    void certificatesDoNotOutlastTheirAuthority() throws Exception {
        assertThat(run("--client=first")).isZero();
        assertThat(run("--client=second", "--days=36500")).isZero();
        assertThat(Pem.certificates(folder.resolve("second.crt")).getFirst().getNotAfter())
                .isEqualTo(Pem.certificates(folder.resolve("ca.crt")).getFirst().getNotAfter());
    }
}
