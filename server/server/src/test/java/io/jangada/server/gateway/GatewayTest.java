package io.jangada.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RangeResponse;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpServer;
import io.jangada.server.support.TestMember;
import io.jangada.testing.frontend.TestHttpServer;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/** The JSON gateway over plain HTTP, as curl and scripts use it. */
final class GatewayTest {
    /** More than the socket buffers can hold of the requests and their responses. */
    private static final long SENT_MAX = 64 << 20;

    private static final String UPGRADE =
            """
            GET /v3/lease/keepalive HTTP/1.1\r
            Host: localhost\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            \r
            """;

    @TempDir static Path directory;
    private static TestMember member;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @BeforeAll
    static void start() throws Exception {
        member = TestMember.start(directory);
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static HttpRequest.Builder at(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + member.address().getPort() + path));
    }

    private static HttpResponse<String> post(String path, String body) throws Exception {
        return HTTP.send(
                at(path).header("content-type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Zm9v is "foo" in base64. */
    @Test
    void encodesBytesAsBase64AndNumbersAsStrings() throws Exception {
        HttpResponse<String> put = post("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}");
        assertThat(put.statusCode()).isEqualTo(200);
        assertThat(put.headers().firstValue("content-type")).hasValue("application/json");
        assertThat(put.headers().firstValueAsLong("content-length"))
                .as("for clients without chunked encoding")
                .hasValue(put.body().length());
        assertThat(put.body())
                .matches(
                        "\\{\"header\":\\{\"cluster_id\":\"\\d+\",\"member_id\":\"\\d+\","
                                + "\"revision\":\"\\d+\",\"raft_term\":\"\\d+\"}}");
        assertThat(post("/v3beta/kv/range", "{\"key\":\"Zm9v\"}").body())
                .contains("\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":\"")
                .endsWith("\"value\":\"YmFy\"}],\"count\":\"1\"}");
    }

    /** MIME encoders insert a line break after every 76 characters and at the end. */
    @Test
    void acceptsLineBreaksInBase64() throws Exception {
        String put = "{\"key\":\"Zm9v\\n\",\"value\":\"YmF\\r\\nyCg==\\n\"}";
        assertThat(post("/v3/kv/put", put).statusCode()).isEqualTo(200);
        assertThat(post("/v3/kv/range", "{\"key\":\"Zm9v\"}").body())
                .contains("\"value\":\"YmFyCg==\"");
        HttpResponse<String> not = post("/v3/kv/put", "{\"key\":\"Zm9v\\\\n\"}");
        assertThat(not.statusCode()).as("a literal backslash is not a line break").isEqualTo(400);
    }

    @Test
    void acceptsBothFieldSpellingsAndIgnoresUnknownFields() throws Exception {
        String txn =
                """
                {"compare":[{"key":"bm9uZQ==","target":"CREATE","createRevision":0}],
                 "success":[{"requestPut":{"key":"eA==","value":"eA==","unheard_of":[1,{}]}}]}
                """;
        assertThat(post("/v3/kv/txn", txn).body()).contains("\"succeeded\":true");
        String other =
                txn.replace("createRevision", "create_revision")
                        .replace("requestPut", "request_put");
        assertThat(post("/v3/kv/txn", other).body()).contains("\"response_put\"");
    }

    @ParameterizedTest
    @CsvSource({
        "/v3/kv/put, '{}', 400, 3, etcdserver: key is not provided",
        "/v3/kv/range, 'key=a', 400, 3, ",
        "/v3/kv/range, '{\"key\":', 400, 3, ",
        "/v3/lease/revoke, '{\"ID\":7}', 404, 5, etcdserver: requested lease not found",
        "/v3/kv/compaction, '{\"revision\":99999}', 400, 11, etcdserver: mvcc: required revision is"
                + " a future revision",
        "/v3/auth/enable, '', 400, 9, etcdserver: root user does not exist",
        "/v3/nothing, '{}', 404, 5, Not Found",
    })
    void reportsErrorsInTheFormatOfEveryEtcdVersion(
            String path, String body, int status, int code, String message) throws Exception {
        HttpResponse<String> response = post(path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).contains("\"code\":" + code, "\"details\":[]");
        if (message != null) {
            assertThat(response.body())
                    .contains("\"message\":\"" + message + "\"", "\"error\":\"" + message + "\"");
        }
    }

    /** These are the paths of etcd 3.6; etcd 3.4 has all but three. */
    @Test
    void servesEveryPathOfEtcd() throws Exception {
        String paths =
                """
                kv/range kv/put kv/deleterange kv/txn kv/compaction watch
                lease/grant lease/keepalive lease/revoke lease/timetolive lease/leases
                kv/lease/revoke kv/lease/timetolive kv/lease/leases
                cluster/member/add cluster/member/remove cluster/member/update
                cluster/member/list cluster/member/promote
                maintenance/alarm maintenance/status maintenance/defragment maintenance/hash
                maintenance/hashkv maintenance/snapshot maintenance/transfer-leadership
                maintenance/downgrade
                auth/enable auth/disable auth/status auth/authenticate
                auth/user/add auth/user/get auth/user/list auth/user/delete
                auth/user/changepw auth/user/grant auth/user/revoke
                auth/role/add auth/role/get auth/role/list auth/role/delete
                auth/role/grant auth/role/revoke
                lock/lock lock/unlock
                election/campaign election/proclaim election/leader election/observe election/resign
                """;
        for (String path : paths.strip().split("\\s+", -1)) {
            HttpResponse<String> response = post("/v3/" + path, "{");
            assertThat(response.statusCode()).as(path).isEqualTo(400);
            assertThat(response.body()).as(path).contains("\"code\":3");
        }
    }

    @Test
    void acceptsOnlyPostAndOptions() throws Exception {
        HttpResponse<String> get =
                HTTP.send(at("/v3/kv/put").build(), HttpResponse.BodyHandlers.ofString());
        assertThat(get.statusCode()).isEqualTo(405);
        HttpResponse<String> options =
                HTTP.send(
                        at("/v3/kv/put")
                                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(options.statusCode()).isEqualTo(200);
        assertThat(options.headers().firstValue("access-control-allow-origin")).isEmpty();
    }

    /** Each response is one line and is sent at once, although the request has ended. */
    @Test
    void watchContinuesAfterTheRequestEnds() throws Exception {
        HttpResponse<InputStream> watch =
                HTTP.send(
                        at("/v3/watch")
                                .POST(
                                        HttpRequest.BodyPublishers.ofString(
                                                "{\"create_request\":{\"key\":\"dw==\"}}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream lines = watch.body()) {
            assertThat(line(lines))
                    .startsWith("{\"result\":{\"header\":")
                    .contains("\"created\":true");
            for (int i = 0; i < 3; i++) {
                var _ = post("/v3/kv/put", "{\"key\":\"dw==\",\"value\":\"eA==\"}");
                assertThat(line(lines)).contains("\"events\":[{\"kv\":{\"key\":\"dw==\"");
            }
        }
    }

    private static String line(InputStream lines) throws Exception {
        StringBuilder line = new StringBuilder();
        for (int next = lines.read(); next >= 0 && next != '\n'; next = lines.read()) {
            line.append((char) next);
        }
        return line.toString();
    }

    @Test
    void responseStreamEndsWhenTheServiceCompletesIt() throws Exception {
        String granted = post("/v3/lease/grant", "{\"ID\":\"77\",\"TTL\":60}").body();
        assertThat(granted).contains("\"ID\":\"77\"");
        assertThat(post("/v3/lease/keepalive", "{\"ID\":77}{\"ID\":77}").body().lines())
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("\"ID\":\"77\",\"TTL\":\"60\""));
    }

    @Test
    void rejectsOversizedRequest() throws Exception {
        String value = "A".repeat(8 << 20);
        HttpResponse<String> response = post("/v3/kv/put", "{\"key\":\"" + value + "\"}");
        assertThat(response.statusCode()).isEqualTo(429);
        assertThat(response.body().getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(1000);
    }

    /** Without an error, the client would wait forever. */
    @Test
    void reportsOutOfMemoryWhileEncodingAResponse() throws Exception {
        Message huge =
                (Message)
                        Proxy.newProxyInstance(
                                Message.class.getClassLoader(),
                                new Class<?>[] {Message.class},
                                (_, _, _) -> {
                                    throw new OutOfMemoryError("Java heap space");
                                });
        MethodDescriptor<RangeRequest, Message> range =
                KVGrpc.getRangeMethod().toBuilder(
                                KVGrpc.getRangeMethod().getRequestMarshaller(),
                                ProtoUtils.marshaller((Message) RangeResponse.getDefaultInstance()))
                        .build();
        ServiceMethod method =
                ServiceMethod.of(
                        range,
                        (_, out) -> {
                            out.onNext(huge);
                            out.onCompleted();
                        });
        try (HttpServer server = TestHttpServer.start(List.of(method))) {

            URI at = URI.create("http://127.0.0.1:" + TestHttpServer.port(server) + "/v3/kv/range");
            HttpResponse<String> response = send(HttpRequest.newBuilder(at), "{}");
            assertThat(response.statusCode()).isEqualTo(429);
            assertThat(response.body()).contains("too little memory for a response of this size");
        }
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String body)
            throws Exception {
        return HTTP.send(
                request.timeout(Duration.ofSeconds(30))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void acceptsTokenInEveryHeaderThatEtcdAccepts(@TempDir Path folder) throws Exception {
        try (TestMember secured = TestMember.start(folder)) {
            secured.enableAuth();
            URI at = URI.create("http://127.0.0.1:" + secured.address().getPort() + "/v3/");
            String credentials = "{\"name\":\"root\",\"password\":\"secret\"}";
            String login =
                    send(HttpRequest.newBuilder(at.resolve("auth/authenticate")), credentials)
                            .body();
            String token = login.replaceFirst(".*\"token\":\"([^\"]*)\".*", "$1");
            HttpRequest.Builder range = HttpRequest.newBuilder(at.resolve("kv/range"));
            String key = "{\"key\":\"eA==\"}";
            assertThat(send(range, key).statusCode()).isEqualTo(400);
            for (String name :
                    List.of(
                            "Authorization",
                            "Grpc-Metadata-Authorization",
                            "Grpc-Metadata-Token")) {
                assertThat(send(range.copy().header(name, token), key).statusCode())
                        .as(name)
                        .isEqualTo(200);
            }
        }
    }

    /** As JSON, this request exceeds gRPC's message size limit. */
    @Test
    void sizeLimitAppliesToTheDecodedMessage() throws Exception {
        String value = Base64.getEncoder().encodeToString(new byte[1_600_000]);
        HttpResponse<String> response =
                post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body())
                .contains("\"code\":3", "\"message\":\"etcdserver: request is too large\"");
    }

    /** Otherwise the responses would pile up in the member's memory. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopsReadingFromClientThatReadsNoResponses(boolean overWebSocket) throws Exception {
        String text = ("{\"ID\":1}" + " ".repeat(992)).repeat(10);
        String post = "POST /v3/lease/keepalive HTTP/1.1\r\nHost: localhost\r\n";
        String chunk = Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
        // A WebSocket text frame with its length; the mask of zeros follows below.
        String frame = "\u0081\u00fe" + (char) (text.length() >> 8) + (char) (text.length() & 255);
        byte[] piece = latin(overWebSocket ? frame + "\0\0\0\0" + text : chunk);
        try (Selector selector = Selector.open();
                SocketChannel client = SocketChannel.open()) {
            client.setOption(StandardSocketOptions.SO_RCVBUF, 4096);
            client.connect(member.address());
            if (overWebSocket) {
                client.write(ByteBuffer.wrap(latin(UPGRADE)));
                assertThat(client.read(ByteBuffer.allocate(1000))).isPositive();
            } else {
                client.write(ByteBuffer.wrap(latin(post + "Transfer-Encoding: chunked\r\n\r\n")));
            }
            client.configureBlocking(false);
            client.register(selector, SelectionKey.OP_WRITE);
            ByteBuffer out = ByteBuffer.wrap(piece);
            long sent = 0;
            while (sent < SENT_MAX && selector.select(2000) > 0) {
                selector.selectedKeys().clear();
                sent += client.write(out);
                out = out.hasRemaining() ? out : ByteBuffer.wrap(piece);
            }
            assertThat(sent).isLessThan(SENT_MAX);
        }
    }

    private static byte[] latin(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
