package io.jangada.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.support.TestMember;
import io.jangada.server.support.VersionProbe;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** HTTP/1 on the peer port. */
public final class PeerPortTest {
    @TempDir private Path folder;

    /** Returns all that the member sends until it closes the connection. */
    public static String exchange(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void servesVersionAndMembers() throws Exception {
        int port = FreePorts.free();
        try (TestMember member = TestMember.launch(folder, List.of(port), 0)) {
            member.awaitReady();
            member.awaitLatestClusterVersion();

            assertThat(member.http("GET", port, "/version?a=b").body())
                    .isEqualTo(member.body("/version"));
            HttpResponse<String> members = member.http("GET", port, "/members");
            String expected =
                    "[{'id':%s,'peerURLs':['http://127.0.0.1:%d'],'name':'m0','clientURLs':['http://127.0.0.1:9']}]\n"
                            .formatted(
                                    Long.toUnsignedString(member.replica().self().value()), port);
            assertThat(members.body()).isEqualTo(expected.replace('\'', '"'));
            assertThat(members.headers().firstValue("X-Etcd-Cluster-ID"))
                    .hasValue(Long.toHexString(member.replica().clusterId()));
            assertThat(member.http("POST", port, "/members").statusCode()).isEqualTo(405);
            assertThat(member.http("GET", port, "/health").statusCode()).isEqualTo(404);
            assertThat(exchange(port, "GET /version HTTP/1.0\r\n\r\n".repeat(3)))
                    .containsOnlyOnce("200 OK");
            assertThat(exchange(port, "GET /" + "a".repeat(1100))).startsWith("HTTP/1.1 400 ");
        }
    }

    @Test
    @Tag("long")
    void closesUnfinishedRequest() throws Exception {
        int port = FreePorts.free();
        try (TestMember _ = TestMember.launch(folder, List.of(port), 0)) {
            assertThat(exchange(port, "GET /version HTTP/1.1\r\n")).isEmpty();
        }
    }

    @Test
    void requiresAPeerCertificate(@TempDir Path data) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db").client("alice");
        int port = FreePorts.free();
        try (TestMember _ = TestMember.start(data, certificates.secureSingleMemberFlags(port))) {
            assertThat(VersionProbe.getVersion(certificates, "db", port))
                    .startsWith("{\"etcdserver\":\"" + ReportedVersions.SERVER);
            assertThatThrownBy(() -> VersionProbe.getVersion(certificates, "alice", port))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> VersionProbe.getVersion(certificates, null, port))
                    .isInstanceOf(IOException.class);
            assertThat(exchange(port, "GET /version HTTP/1.1\r\n\r\n")).doesNotContain("HTTP");
        }
    }
}
