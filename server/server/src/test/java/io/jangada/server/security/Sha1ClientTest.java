package io.jangada.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.Main;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The JDK reads its security policy only once, so the member needs a process of its own. */
@Tag("long")
final class Sha1ClientTest {
    @TempDir private Path folder;

    @Test
    void leavesThePolicyAgainstSha1InForce() throws Exception {
        Tools.require("openssl");
        new TestCertificates(folder).member("db");
        openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=old -keyout old.key -out old.crt");
        int port = FreePorts.free();
        Process member = start(port);
        try {
            Await.sparingly(
                    "the member serves a client that signs with SHA-256",
                    () -> requestVersion(port, "RSA+SHA256").contains("200 OK"));
            assertThat(requestVersion(port, "RSA+SHA1")).doesNotContain("200 OK");
        } finally {
            member.destroyForcibly().waitFor();
        }
    }

    private Process start(int port) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--class-path=" + System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--listen-client-urls=https://127.0.0.1:" + port,
                        "--advertise-client-urls=https://127.0.0.1:" + port,
                        "--listen-peer-urls=http://127.0.0.1:0",
                        "--cert-file=db.crt",
                        "--key-file=db.key",
                        "--trusted-ca-file=old.crt")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("member.log").toFile())
                .start();
    }

    private String requestVersion(int port, String signature) {
        return openssl(
                "s_client -quiet -tls1_2 -cipher ALL:@SECLEVEL=0 -CAfile ca.crt -cert old.crt -key"
                        + " old.key -client_sigalgs "
                        + signature
                        + " -connect 127.0.0.1:"
                        + port);
    }

    private String openssl(String arguments) {
        try {
            Path input =
                    Files.writeString(folder.resolve("request"), "GET /version HTTP/1.0\r\n\r\n");
            Process process =
                    new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                            .directory(folder.toFile())
                            .redirectInput(input.toFile())
                            .redirectErrorStream(true)
                            .start();
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
