package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.FreePorts;
import io.jangada.tls.Trust;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** A TLS handshake costs a member far more than its client, so renegotiation is rejected. */
@Tag("long")
final class RenegotiationIT {
    private static final int MILLIS_MAX = 30_000;

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({"auto, BoringSSL", "jdk, the JDK"})
    void rejectsTlsRenegotiation(String provider, String name) throws Exception {
        int port = FreePorts.free();
        String url = "https://127.0.0.1:" + port;
        List<String> command = new ArrayList<>(JangadaCommand.server());
        command.add(1, "-Djangada.tlsProvider=" + provider);
        command.addAll(List.of("--data-dir", folder.resolve("data").toString(), "--auto-tls"));
        command.addAll(List.of("--listen-client-urls", url, "--advertise-client-urls", url));
        command.addAll(List.of("--listen-peer-urls", "http://127.0.0.1:" + FreePorts.free()));
        SSLContext trustAll = SSLContext.getInstance("TLS");
        trustAll.init(null, new TrustManager[] {Trust.insecureTrustAll()}, null);
        try (TestProcess member = TestProcess.start(folder.resolve("log"), command)) {
            member.awaitLine("ready to serve client requests");
            assertThat(member.log()).containsOnlyOnce("TLS for the client port uses " + name);
            try (SSLSocket socket =
                    (SSLSocket) trustAll.getSocketFactory().createSocket("127.0.0.1", port)) {
                socket.setSoTimeout(MILLIS_MAX);
                socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                assertThatCode(socket::startHandshake).doesNotThrowAnyException();
                assertThatThrownBy(
                                () -> {
                                    socket.startHandshake();
                                    int _ = socket.getInputStream().read();
                                })
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(SocketTimeoutException.class);
            }
            member.closeInput();
            member.awaitExit();
        }
    }
}
