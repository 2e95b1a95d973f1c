package io.jangada.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.client.Client;
import io.jangada.server.support.MetricsScrape;
import io.jangada.server.support.TestMember;
import io.jangada.testing.tls.TestCertificates;
import io.jangada.tls.Identity;
import io.jangada.tls.Trust;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** The JSON gateway over WebSocket, as web pages use it. */
public final class GatewayWebSocketTest {
    private static final String CREATE = "{\"create_request\":{\"key\":\"aw==\"}}";

    @TempDir private Path directory;
    private TestMember member;

    @BeforeEach
    void start() throws Exception {
        member = TestMember.start(directory, "--cors=http://ui.example");
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** Collects the complete messages of a WebSocket, and its close code. */
    public static final class MessageCollector implements WebSocket.Listener {
        private final StringBuilder part = new StringBuilder();
        private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        private final CompletableFuture<Integer> closed = new CompletableFuture<>();

        @Override
        public @Nullable CompletionStage<?> onText(
                WebSocket socket, CharSequence text, boolean last) {
            part.append(text);
            if (last) {
                messages.add(part.toString());
                part.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.complete(code);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable broken) {
            closed.completeExceptionally(broken);
        }

        public String next() throws InterruptedException {
            return messages.poll(30, TimeUnit.SECONDS);
        }
    }

    private WebSocket.Builder socket() {
        return HttpClient.newHttpClient().newWebSocketBuilder();
    }

    private WebSocket open(WebSocket.Builder socket, String path, MessageCollector collector) {
        URI uri = URI.create("ws://127.0.0.1:" + member.address().getPort() + path);
        return socket.buildAsync(uri, collector).join();
    }

    private void put() {
        ByteString key = ByteString.copyFromUtf8("k");
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(PutRequest.newBuilder().setKey(key).build());
    }

    @Test
    void watchExchangesRequestsAndResponsesAsMessages() throws Exception {
        MessageCollector collector = new MessageCollector();
        WebSocket socket = open(socket(), "/v3/watch", collector);
        socket.sendText(CREATE, true).join();
        assertThat(collector.next()).startsWith("{\"result\":{").endsWith("\"created\":true}}");
        put();
        assertThat(collector.next()).contains("\"events\":[{\"kv\":{\"key\":\"aw==\"");
        // A message may be fragmented.
        socket.sendText("{\"cancel_request\":{\"watch", false).join();
        socket.sendText("_id\":\"0\"}}", true).join();
        assertThat(collector.next()).contains("\"canceled\":true");
        socket.sendText(CREATE, true).join();
        assertThat(collector.next()).contains("\"watch_id\":\"1\"", "\"created\":true");
        MetricsScrape.await(member, "etcd_debugging_mvcc_watch_stream_total", 1);
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(collector.closed.get(30, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
        MetricsScrape.await(member, "etcd_debugging_mvcc_watch_stream_total", 0);
    }

    @Test
    void abortingTheSocketEndsTheWatch() throws Exception {
        MessageCollector collector = new MessageCollector();
        WebSocket socket = open(socket(), "/v3/watch", collector);
        socket.sendText(CREATE, true).join();
        assertThat(collector.next()).contains("\"created\":true");
        socket.abort();
        MetricsScrape.await(member, "etcd_debugging_mvcc_watch_stream_total", 0);
    }

    @Test
    void unaryCallClosesAfterItsResponse() throws Exception {
        MessageCollector collector = new MessageCollector();
        WebSocket socket = open(socket(), "/v3/kv/range", collector);
        socket.sendText("{\"key\":\"aw==\"}", true).join();
        assertThat(collector.next()).startsWith("{\"header\":{");
        assertThat(collector.closed.get(30, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
    }

    @Test
    void reportsMalformedRequestAndUnknownPath() throws Exception {
        MessageCollector malformed = new MessageCollector();
        open(socket(), "/v3/watch", malformed).sendText("key=a", true).join();
        assertThat(malformed.next()).startsWith("{\"error\":{").contains("\"grpc_code\":3");
        assertThat(malformed.closed.get(30, TimeUnit.SECONDS)).isNotNull();
        MessageCollector nowhere = new MessageCollector();
        var _ = open(socket(), "/v3/nothing", nowhere);
        assertThat(nowhere.next()).contains("Not Found");
    }

    @Test
    void oversizedMessageEndsTheCall() throws Exception {
        MessageCollector collector = new MessageCollector();
        WebSocket socket = open(socket(), "/v3/watch", collector);
        String part = "A".repeat(1 << 20);
        socket.sendText("{\"create_request\":{\"key\":\"", false).join();
        for (int i = 0; i < 3; i++) {
            socket.sendText(part, false).join();
        }
        socket.sendText("\"}}", true).join();
        assertThat(collector.next()).contains("larger than the limit of 2097152 bytes");
        assertThat(collector.closed.get(30, TimeUnit.SECONDS)).isNotNull();
    }

    /** Otherwise any web page could act with the certificate of the browser's user. */
    @Test
    void clientCertificateDoesNotAuthenticateAWebSocket() throws Exception {
        TestCertificates certificates = new TestCertificates(directory).member("db").client("root");
        String[] flags = {"--client-cert-auth", "--trusted-ca-file=" + certificates.file("ca.crt")};
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                new KeyManager[] {
                    Identity.of(certificates.file("root.crt"), certificates.file("root.key"))
                },
                new TrustManager[] {Trust.insecureTrustAll()},
                null);
        try (TestMember secure =
                        TestMember.start(
                                directory.resolve("secure"),
                                certificates.clientTlsFlags("db", flags).toArray(String[]::new));
                Client root = certificates.clientBuilder(secure.address(), "root").build();
                HttpClient browser = HttpClient.newBuilder().sslContext(tls).build()) {
            root.users().add("root", "secret");
            root.users().grantRole("root", "root");
            root.users().enable();
            MessageCollector collector = new MessageCollector();
            URI uri = URI.create("wss://127.0.0.1:" + secure.address().getPort() + "/v3/kv/range");
            WebSocket socket = browser.newWebSocketBuilder().buildAsync(uri, collector).join();
            socket.sendText("{\"key\":\"aw==\"}", true).join();
            assertThat(collector.next()).contains("etcdserver: user name is empty");
        }
    }

    @Test
    void acceptsTokenAsSubprotocolCookieOrHeader() throws Exception {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(member.channel());
        var _ =
                auth.userAdd(
                        AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
        var _ =
                auth.userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build());
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
        String token =
                auth.authenticate(
                                AuthenticateRequest.newBuilder()
                                        .setName("root")
                                        .setPassword("p")
                                        .build())
                        .getToken();
        assertThat(created(socket())).contains("\"canceled\":true");
        assertThat(created(socket().subprotocols("Bearer", token))).doesNotContain("canceled");
        assertThat(created(socket().header("cookie", "token=" + token))).doesNotContain("canceled");
        assertThat(created(socket().header("authorization", token))).doesNotContain("canceled");
    }

    private String created(WebSocket.Builder socket) throws Exception {
        MessageCollector collector = new MessageCollector();
        open(socket, "/v3/watch", collector).sendText(CREATE, true).join();
        return collector.next();
    }

    /** Browsers do not apply CORS to WebSockets, so otherwise any page could connect. */
    @Test
    void acceptsOnlyAllowedOrigins() throws Exception {
        assertThat(created(socket().header("origin", "http://ui.example")))
                .contains("\"created\":true");
        assertThatThrownBy(() -> created(socket().header("origin", "http://bad.example")))
                .hasCauseInstanceOf(WebSocketHandshakeException.class);
    }
}
