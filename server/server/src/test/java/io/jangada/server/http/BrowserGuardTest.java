package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.client.Client;
import io.jangada.frontend.BrowserGuard;
import io.jangada.frontend.RequestSender;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Pages of other sites reach no port of a member, and programs need no flag. */
final class BrowserGuardTest {
    private static final String OTHER_ORIGIN = "Origin: https://other.example";
    private static final String ALL_KEYS = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # status | port | host | headers
                    200 | loopback | localhost:2379 |
                    200 | loopback | LOCALHOST.:2379 | user-agent=Mozilla/5.0
                    200 | loopback | [::1]:2379 | origin=http://[::1]:2379
                    200 | loopback | 10.0.0.1 | origin=http://10.0.0.1
                    200 | loopback | Db.Example.:2379 | referer=http://db.example.:2379/console
                    200 | loopback | '' |
                    403 | loopback | localhost:2379 | origin=http://localhost:3000
                    403 | loopback | localhost:2379 | origin=null
                    403 | loopback | localhost:2379 | origin=https://app.example.other.example
                    403 | loopback | localhost:2379 | origin=http://app.example
                    403 | loopback | localhost:2379 | origin=http://localhost:3000,sec-fetch-site=same-site
                    200 | loopback | localhost:2379 | origin=https://app.example,sec-fetch-site=cross-site
                    200 | loopback | localhost:2379 | sec-fetch-site=cross-site,sec-fetch-mode=navigate
                    200 | loopback | 127.0.0.1:2379 | origin=https://proxy.example,sec-fetch-site=same-origin
                    200 | tls | any.example:2379 | origin=https://any.example:2379
                    403 | tls | any.example:2379 | origin=http://any.example:2379
                    403 | tls | any.example:2379 | origin=https://other.example
                    421 | loopback | other.example |
                    200 | loopback | db1:2379 |
                    200 | loopback | host.docker.internal:2379 |
                    421 | loopback | db1:2379 | origin=http://db1:2379
                    200 | loopback | etcd.localhost | origin=http://etcd.localhost
                    421 | loopback | notlocalhost | origin=http://notlocalhost
                    421 | loopback | localhost.other.example |
                    421 | loopback | 127.0.0.1.other.example |
                    200 | loopback | proxy.example | x-forwarded-for=10.0.0.1
                    200 | loopback | proxy.example | via=1.1 proxy
                    421 | loopback | other.example | x-forwarded-for=10.0.0.1,user-agent=Mozilla/5.0
                    200 | network | jangada.default.svc | user-agent=curl/8.0
                    200 | network | jangada.default.svc | user-agent=node,sec-fetch-mode=cors
                    200 | network | jangada.default.svc | user-agent=Mozilla/5.0 (Windows NT) PowerShell/7.4
                    421 | network | other.example | user-agent=Mozilla/5.0
                    421 | network | other.example | referer=http://other.example/
                    421 | network | other.example | origin=http://other.example
                    421 | network | other.example | origin=http://other.example,sec-fetch-site=same-origin
                    200 | network | db.default.svc | origin=http://db.default.svc,sec-websocket-key=a
                    403 | network | db.default.svc | origin=http://other.example,sec-websocket-key=a
                    421 | loopback | other.example | origin=http://other.example,sec-websocket-key=a
                    421 | network | other.example | origin=http://other.example,sec-websocket-key=a,user-agent=Mozilla/5.0
                    421 | network | other.example | origin=http://other.example,sec-websocket-key=a,accept-language=en
                    421 | network | other.example | origin=http://other.example,sec-websocket-key=a,pragma=no-cache
                    200 | network | proxy.example | origin=https://proxy.example
                    200 | network | proxy.example | user-agent=Mozilla/5.0,sec-fetch-site=none
                    """)
    void decidesByOriginHostAndSender(int status, String port, String host, String headers) {
        BrowserGuard guard =
                new BrowserGuard(Set.of("HTTPS://App.Example:443"), Set.of("DB.example"), false);
        Http2Headers parsed = new DefaultHttp2Headers();
        for (String header : headers == null ? new String[0] : headers.split(",", -1)) {
            parsed.add(
                    header.substring(0, header.indexOf('=')),
                    header.substring(header.indexOf('=') + 1));
        }

        BrowserGuard.Refusal refusal =
                guard.check(
                        new RequestSender(
                                parsed, host, port.equals("tls"), port.equals("loopback")));

        assertThat(refusal == null ? 200 : refusal.status().code()).isEqualTo(status);
    }

    @Test
    void guardsEveryRouteOfEveryPort() throws Exception {
        int http = FreePorts.free();
        int metrics = FreePorts.free();
        int peer = FreePorts.free();
        try (TestMember member =
                        TestMember.launch(
                                directory,
                                List.of(peer),
                                0,
                                "--advertise-client-urls=http://db.example:9",
                                "--listen-client-http-urls=http://127.0.0.1:" + http,
                                "--listen-metrics-urls=http://127.0.0.1:" + metrics);
                Client client = member.client().build()) {
            member.awaitReady();
            client.put("precious", "value");
            Map<Integer, List<String>> routes =
                    Map.of(
                            http,
                                    List.of(
                                            "POST /v3/kv/deleterange",
                                            "POST /v3beta/kv/deleterange",
                                            "OPTIONS /v3/kv/put",
                                            "GET /v3/watch",
                                            "GET /console",
                                            "POST /console/api/state",
                                            "GET /health",
                                            "GET /can-stop"),
                            metrics, List.of("GET /metrics", "GET /readyz", "GET /can-stop"),
                            peer, List.of("GET /members", "GET /version"));

            for (int port : routes.keySet()) {
                for (String route : routes.getOrDefault(port, List.of())) {
                    assertThat(send(port, route, "localhost", OTHER_ORIGIN))
                            .as(route)
                            .contains(" 403 ", "--cors");
                    assertThat(send(port, route, "other.example"))
                            .as(route)
                            .contains(" 421 ", "--host-whitelist");
                }
            }
            assertThat(send(http, "POST /v3/kv/range", "db.example"))
                    .contains(" 200 ", "\"count\":\"1\"");
            assertThat(send(metrics, "GET /health", "db.example")).contains(" 200 ");
            assertThat(send(peer, "GET /members", "db.example")).contains(" 200 ");
            assertThat(send(http, "GET /console", "localhost", "Sec-Fetch-Site: cross-site"))
                    .contains(" 200 ");
            assertThat(send(http, "GET /can-stop", "localhost", "Sec-Fetch-Site: cross-site"))
                    .contains(" 403 ");
            assertThat(send(http, "GET /can-stop", "10.0.0.1", "User-Agent: Mozilla/5.0"))
                    .contains(" 403 ");
        }
    }

    /** A name without a dot passes on loopback as a Service's does on another address. */
    @Test
    void webSocketLibraryNeedsNoFlag() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            assertThat(upgrade(member, "")).contains(" 101 ");
            assertThat(upgrade(member, "User-Agent: Mozilla/5.0\r\n")).contains(" 421 ");
        }
    }

    private static String upgrade(TestMember member, String header) throws IOException {
        String request =
                "GET /v3/watch HTTP/1.1\r\n"
                        + "Host: db:2379\r\n"
                        + "Origin: http://db:2379\r\n"
                        + "Connection: Upgrade\r\n"
                        + "Upgrade: websocket\r\n"
                        + "Sec-WebSocket-Version: 13\r\n"
                        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                        + header
                        + "\r\n";
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), member.address().getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(
                    socket.getInputStream().readNBytes("HTTP/1.1 101 ".length()), ISO_8859_1);
        }
    }

    @Test
    void starsOpenTheGatewayButNotTheConsole() throws Exception {
        try (TestMember member = TestMember.start(directory, "--cors=*", "--host-whitelist=*")) {
            int port = member.address().getPort();
            assertThat(send(port, "POST /v3/kv/range", "any.example", OTHER_ORIGIN))
                    .contains(" 200 ");
            assertThat(
                            send(
                                    port,
                                    "POST /console/api/state",
                                    "any.example",
                                    OTHER_ORIGIN,
                                    "jangada-console: 1"))
                    .contains(" 403 ");
        }
    }

    @Test
    void givenListBindsAllCallersOfTheClientPort() throws Exception {
        int metrics = FreePorts.free();
        try (TestMember member =
                TestMember.start(
                        directory,
                        "--host-whitelist=a.example, b.example",
                        "--listen-metrics-urls=http://127.0.0.1:" + metrics)) {
            int port = member.address().getPort();
            for (String route : List.of("POST /v3/kv/range", "GET /console", "GET /health")) {
                assertThat(send(port, route, "b.example")).contains(" 200 ");
                assertThat(send(port, route, "c.example", "Via: 1.1 proxy")).contains(" 421 ");
            }
            assertThat(send(metrics, "GET /health", "c.example", "Via: 1.1 proxy"))
                    .contains(" 200 ");
        }
    }

    /** Any other content type needs a preflight. */
    @Test
    void pageReachesNoGrpcMethod() throws Exception {
        try (TestMember member = TestMember.start(directory, "--cors=*")) {
            int port = member.address().getPort();
            String path = " /etcdserverpb.KV/DeleteRange";
            for (String type :
                    List.of(
                            "text/plain",
                            "text/plain;application/grpc",
                            "multipart/form-data",
                            "application/x-www-form-urlencoded")) {
                assertThat(
                                send(
                                        port,
                                        "POST" + path,
                                        "localhost",
                                        OTHER_ORIGIN,
                                        "Content-Type: " + type))
                        .contains(" 415 ");
            }
            assertThat(send(port, "OPTIONS" + path, "localhost", OTHER_ORIGIN))
                    .contains(" 415 ")
                    .doesNotContain("access-control");
        }
    }

    /** Java's client does not let its caller choose the host. */
    private static String send(int port, String route, String host, String... headers)
            throws IOException {
        String body = route.startsWith("POST") ? ALL_KEYS : "";
        StringBuilder request = new StringBuilder(route + " HTTP/1.1\r\nHost: " + host + "\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        request.append("Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.toString().getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
