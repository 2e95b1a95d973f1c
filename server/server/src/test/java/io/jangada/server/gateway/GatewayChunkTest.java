package io.jangada.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.gson.JsonParser;

import io.jangada.client.Client;
import io.jangada.server.support.TestMember;
import io.jangada.testing.tls.TestCertificates;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/** Some clients decode each HTTP chunk of a watch by itself, so a chunk is a whole response. */
final class GatewayChunkTest {
    private static final String WATCH = "{\"create_request\":{\"key\":\"dw==\"}}";

    @TempDir private Path certificates;
    @TempDir private Path data;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendsEachWatchResponseAsOneChunk(boolean tls) throws Exception {
        TestCertificates testCertificates = new TestCertificates(certificates).member("db");
        String[] flags =
                tls ? testCertificates.clientTlsFlags("db").toArray(String[]::new) : new String[0];
        try (TestMember member = TestMember.start(data, flags);
                Client client =
                        (tls ? testCertificates.clientBuilder(member.address()) : member.client())
                                .build();
                Socket socket =
                        sockets(tls)
                                .createSocket(
                                        member.address().getAddress(),
                                        member.address().getPort())) {
            BufferedReader response = watch(socket);
            assertThat(chunk(response)).contains("\"created\":true");

            for (int bytes : new int[] {1, 20_000, 50_000, 1_000_000}) {
                client.put("w", "x".repeat(bytes));

                String chunk = chunk(response);
                assertThat(chunk.length()).isGreaterThan(bytes * 4 / 3);
                assertThat(JsonParser.parseString(chunk).getAsJsonObject().has("result")).isTrue();
            }
        }
    }

    private static SocketFactory sockets(boolean tls) throws GeneralSecurityException {
        if (!tls) {
            return SocketFactory.getDefault();
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    /** Starts a watch and reads up to the first chunk. */
    private static BufferedReader watch(Socket socket) throws IOException {
        socket.setSoTimeout(60_000);
        String head = "POST /v3/watch HTTP/1.1\r\nHost: localhost\r\nContent-Length: ";
        socket.getOutputStream()
                .write((head + WATCH.length() + "\r\n\r\n" + WATCH).getBytes(US_ASCII));
        BufferedReader response =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        assertThat(response.lines().takeWhile(line -> !line.isEmpty()).toList())
                .contains("transfer-encoding: chunked");
        return response;
    }

    private static String chunk(BufferedReader response) throws IOException {
        char[] chunk = new char[Integer.parseInt(response.readLine(), 16)];
        for (int read = 0; read < chunk.length; ) {
            int count = response.read(chunk, read, chunk.length - read);
            assertThat(count).isPositive();
            read += count;
        }
        assertThat(response.readLine()).isEmpty();
        return new String(chunk);
    }
}
