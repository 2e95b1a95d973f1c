package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Trust;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The JDK reads its limit for a chain of certificates once, so only a process shows it. */
@Tag("long")
final class CertificateBundleIT {
    @TempDir private Path folder;

    @Test
    void servesAClientThatSendsTwentyCertificates() throws Exception {
        TestCertificates files = new TestCertificates(folder).member("db").client("app");
        String authority = Files.readString(files.file("ca.crt"));
        Files.writeString(files.file("app.crt"), authority.repeat(19), StandardOpenOption.APPEND);
        int port = FreePorts.free();
        String url = "https://127.0.0.1:" + port;
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.addAll(List.of("--data-dir", folder.resolve("data").toString()));
        command.addAll(List.of("--cert-file", files.file("db.crt").toString()));
        command.addAll(List.of("--key-file", files.file("db.key").toString()));
        command.addAll(List.of("--trusted-ca-file", files.file("ca.crt").toString()));
        command.addAll(List.of("--listen-client-urls", url, "--advertise-client-urls", url));
        command.addAll(List.of("--listen-peer-urls", "http://127.0.0.1:" + FreePorts.free()));
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(
                new KeyManager[] {Identity.of(files.file("app.crt"), files.file("app.key"))},
                new TrustManager[] {Trust.insecureTrustAll()},
                null);
        try (TestProcess member = TestProcess.start(folder.resolve("log"), command)) {
            member.awaitLine("ready to serve");
            try (Socket socket = client.getSocketFactory().createSocket("127.0.0.1", port)) {
                socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
                socket.getOutputStream().write("GET /version HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
                assertThat(new String(socket.getInputStream().readNBytes(12), US_ASCII))
                        .endsWith(" 200");
            }
            member.closeInput();
            member.awaitExit();
        }
    }
}
