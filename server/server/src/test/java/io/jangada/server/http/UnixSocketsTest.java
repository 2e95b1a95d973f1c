package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.SocketFiles;
import io.jangada.server.config.StartupException;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A member listens on Unix domain sockets, and takes care of their files. */
final class UnixSocketsTest {
    @TempDir private Path folder;

    private TestMember start(Path socket, String... more) throws StartupException, IOException {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.add("--listen-client-urls=http://127.0.0.1:0,unix://" + socket);
        return TestMember.start(folder.resolve("data"), flags.toArray(String[]::new));
    }

    private static ServerSocketChannel listen(Path socket) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket));
    }

    @Test
    void servesClientsAndMetricsInPlaceOfAStaleSocket() throws Exception {
        Path socket = folder.resolve("etcd.sock");
        Path metrics = folder.resolve("localhost:2381");
        listen(socket).close();
        assertThat(socket).exists();
        try (TestMember member = start(socket, "--listen-metrics-urls=unix://" + metrics);
                Client client =
                        Client.builder()
                                .endpoints(List.of("unix://" + socket))
                                .timeout(Duration.ofMinutes(1))
                                .build()) {
            client.put("k", "v");
            assertThat(client.get("k").map(KeyValue::text)).hasValue("v");
            assertThat(get(metrics, "/metrics")).contains("etcd_server_has_leader 1");
            assertThat(member.body("/version")).as("over TCP").contains("etcdserver");
        }
    }

    private static String get(Path socket, String path) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: etcd_1\r\nConnection: close\r\n\r\n";
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8)));
            return new String(
                    Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void assertRefused(Path socket, String why) {
        assertThatThrownBy(() ->
                        MemberUrl.parseList("flag", "unix://" + socket)
                                .getFirst()
                                .prepareToListen("flag"))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("--flag: cannot listen on socket " + socket)
                .hasMessageContaining(why);
    }

    @Test
    void leavesASocketThatIsInUse() throws Exception {
        Path socket = folder.resolve("etcd.sock");
        try (ServerSocketChannel _ = listen(socket)) {
            assertRefused(socket, "a process listens there");
            assertThat(socket).exists();
        }
    }

    @Test
    void leavesAFileThatHoldsData() throws Exception {
        Path file = Files.writeString(folder.resolve("notes"), "precious");
        assertRefused(file, "is not a socket");
        assertThat(file).hasContent("precious");
        assertRefused(folder, "is not a socket");
    }

    @Test
    void namesAPathThatCannotHoldASocket() {
        assertRefused(folder.resolve("missing/etcd.sock"), "its directory does not exist");
        assertRefused(folder.resolve("x".repeat(SocketFiles.PATH_BYTES_MAX)), "the limit is 106");
    }
}
