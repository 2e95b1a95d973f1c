package io.jangada.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.support.TestMember;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Where plain HTTP is served, and the CORS and host checks that apply to it. */
final class HttpFrontendTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private static final int TIMEOUT_SECONDS = 30;

    @TempDir private Path directory;

    private static HttpResponse<String> send(String method, String url, String... headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url))
                        .method(method, HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static String at(String host, TestMember member, String path) {
        return "http://" + host + ":" + member.address().getPort() + path;
    }

    private static List<String> allowed(HttpResponse<String> response) {
        return response.headers().allValues("access-control-allow-origin");
    }

    @Test
    void allowsAllOriginsWithAStar() throws Exception {
        try (TestMember member = TestMember.start(directory, "--cors=*")) {
            for (String path : List.of("/v3/kv/range", "/v3/nothing", "/health")) {
                HttpResponse<String> response =
                        send(
                                "POST",
                                at("127.0.0.1", member, path),
                                "origin",
                                "https://any.example");
                assertThat(allowed(response)).as(path).containsExactly("*");
            }
            assertThat(send("OPTIONS", at("localhost", member, "/")).statusCode())
                    .as("the health check of HAProxy")
                    .isEqualTo(200);
            assertThat(send("GET", at("localhost", member, "/")).statusCode()).isEqualTo(404);
            HttpResponse<String> preflight = send("OPTIONS", at("localhost", member, "/v3/kv/put"));
            assertThat(preflight.statusCode()).isEqualTo(200);
            assertThat(preflight.headers().firstValue("access-control-allow-methods"))
                    .hasValue("POST, GET, OPTIONS, PUT, DELETE");
            assertThat(preflight.headers().firstValue("access-control-allow-headers"))
                    .hasValue("accept, content-type, authorization");
        }
    }

    @Test
    void emptyFlagValueMeansTheDefault() throws Exception {
        String[] flags = {
            "--host-whitelist=",
            "--cors=",
            "--listen-metrics-urls=",
            "--peer-cert-file=",
            "--grpc-keepalive-interval=0s"
        };
        try (TestMember member = TestMember.start(directory, flags)) {
            HttpResponse<String> response = send("POST", at("localhost", member, "/v3/kv/range"));
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(allowed(response)).isEmpty();
            assertThat(send("OPTIONS", at("localhost", member, "/")).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void allowsOnlyListedOrigins() throws Exception {
        try (TestMember member =
                TestMember.start(directory, "--cors=http://ui.example:80,https://ui.example")) {
            String range = at("127.0.0.1", member, "/v3/kv/range");
            assertThat(allowed(send("POST", range, "origin", "https://ui.example")))
                    .containsExactly("https://ui.example");
            HttpResponse<String> other = send("POST", range, "origin", "http://ui.example:81");
            assertThat(other.statusCode()).isEqualTo(403);
            assertThat(allowed(other)).isEmpty();
            assertThat(allowed(send("POST", range))).isEmpty();
            HttpResponse<String> preflight = send("OPTIONS", range, "origin", "http://bad.example");
            assertThat(preflight.statusCode()).isEqualTo(403);
            assertThat(allowed(preflight)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://my_ui:80", "https://my_ui", "http://ui.1a", "http://[::1]"})
    void acceptsOriginsWithAnyHostName(String origin) throws StartupException {
        ServerConfig config = ConfigLoader.load(Flags.read(List.of("--cors=" + origin), Map.of()));
        assertThat(config.http().allowedOrigins()).containsExactly(origin);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ui.example", "http://ui.example/", "ftp://a", "http://a b", "http://"})
    void rejectsMalformedOrigin(String origin) {
        assertThatThrownBy(
                        () -> ConfigLoader.load(Flags.read(List.of("--cors=" + origin), Map.of())))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("--cors: \"" + origin + "\"");
    }

    @Test
    void servesNoGrpcOverHttp1() throws Exception {
        try (TestMember member = TestMember.start(directory, "--host-whitelist=example.com")) {
            // A web page could reach gRPC over HTTP/1.1.
            String grpc = at("localhost", member, "/etcdserverpb.KV/Range");
            assertThat(send("POST", grpc, "content-type", "application/grpc").statusCode())
                    .isEqualTo(505);
            assertThat(KVGrpc.newBlockingStub(member.channel()).range(GET).getCount()).isZero();
        }
    }

    @Test
    void nonGrpcRequestGetsTheSameErrorAtEveryMethod() throws Exception {
        try (TestMember member = TestMember.start(directory)) {
            String get = refusal(member, KVGrpc.getRangeMethod());
            assertThat(get).isNotEmpty().isEqualTo(refusal(member, WatchGrpc.getWatchMethod()));
        }
    }

    /**
     * Java's client offers an upgrade, and would lose part of a large response if it were accepted.
     */
    @Test
    void ignoresUpgradeHeaderOnHttp1Connection() throws Exception {
        try (TestMember member = TestMember.start(directory);
                HttpClient other = HttpClient.newHttpClient()) {
            assertThat(other.version()).isEqualTo(HttpClient.Version.HTTP_2);
            HttpRequest metrics =
                    HttpRequest.newBuilder(URI.create(at("127.0.0.1", member, "/metrics"))).build();
            for (int i = 0; i < 2; i++) {
                HttpResponse<String> response =
                        other.send(metrics, HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode()).isEqualTo(200);
                assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
            }
        }
    }

    private static String refusal(TestMember member, MethodDescriptor<?, ?> method)
            throws Exception {
        String url = at("127.0.0.1", member, "/" + method.getFullMethodName());
        HttpResponse<String> refused = send("POST", url, "content-type", "text/plain");
        assertThat(refused.statusCode()).isEqualTo(415);
        return refused.body();
    }

    @Test
    void disabledGatewayServesNoJson() throws Exception {
        try (TestMember member = TestMember.start(directory, "--enable-grpc-gateway=false")) {
            assertThat(send("POST", at("127.0.0.1", member, "/v3/kv/range")).statusCode())
                    .isEqualTo(404);
            assertThat(send("GET", at("127.0.0.1", member, "/health")).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void servesHttpAndGrpcOnSeparatePorts() throws Exception {
        int port = FreePorts.free();
        String http = "http://127.0.0.1:" + port;
        try (TestMember member = TestMember.start(directory, "--listen-client-http-urls=" + http)) {
            for (String path : List.of("/health", "/version", "/metrics")) {
                assertThat(send("GET", http + path).statusCode()).as(path).isEqualTo(200);
                assertThat(send("GET", at("127.0.0.1", member, path)).statusCode())
                        .as(path)
                        .isEqualTo(404);
            }
            assertThat(send("POST", http + "/v3/kv/range").statusCode()).isEqualTo(200);
            assertThat(send("POST", at("127.0.0.1", member, "/v3/kv/range")).statusCode())
                    .isEqualTo(404);
            assertThat(KVGrpc.newBlockingStub(member.channel()).range(GET).getCount()).isZero();
            ManagedChannel wrong =
                    NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
            try {
                assertThatThrownBy(() -> KVGrpc.newBlockingStub(wrong).range(GET))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class,
                                refused ->
                                        assertThat(refused.getStatus().getCode())
                                                .isEqualTo(Status.Code.UNIMPLEMENTED));
            } finally {
                wrong.shutdownNow();
            }
        }
    }
}
