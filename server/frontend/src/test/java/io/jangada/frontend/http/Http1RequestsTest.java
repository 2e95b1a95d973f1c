package io.jangada.frontend.http;

import static io.jangada.frontend.http.TestConnection.get;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.testing.frontend.TestHttpServer;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** HTTP/1 as scripts and probes send it. */
final class Http1RequestsTest {
    private static final String CHUNKED = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n";

    private final List<HttpExchange> exchanges = new ArrayList<>();
    private final TestConnection client =
            new TestConnection(
                    new HttpServer(
                            new HttpServer.Settings(1, 1, Duration.ZERO, ConnectionSteering.NONE),
                            new ConnectionTable(TestHttpServer.newAccount()),
                            exchanges::add,
                            RefusalListener.NONE,
                            new BlockingExecutor()));

    private void assertServed() {
        exchanges.getLast().respond(HttpResponseStatus.OK);
        assertThat(client.received()).startsWith("HTTP/1.1 200");
    }

    @ParameterizedTest
    @CsvSource({"http://b/c?d, b, /c?d", "HTTPS://user@b:1, b:1, /", "http://[::1]?d, [::1], /?d"})
    void takesHostAndPathFromAnAbsoluteTarget(String url, String host, String target) {
        client.send(get(url));
        assertThat(exchanges.getFirst().target()).isEqualTo(target);
        assertThat(exchanges.getFirst().header("host")).isEqualTo(host);
        assertThat(exchanges.getFirst().headers().authority()).hasToString(host);
    }

    @Test
    void ignoresAMalformedQueryParameter() {
        assertThat(RequestTarget.parse("/a?b=100%&c=%31"))
                .isEqualTo(new RequestTarget("/a", Map.of("c", List.of("1"))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET / HTTP/1.1\nHost: a\n\n",
                "POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 1\r\n\r\nx\r\n",
                CHUNKED + "\r\n1\r\n\n\r\n2;a=b\r\nxy\r\n0\r\nA: b\r\n\r\n"
            })
    void servesRequestAndTheNext(String request) {
        client.send(request);
        assertServed();
        request.chars().forEach(next -> client.send(Character.toString(next)));
        assertServed();
        assertThat(client.isKept()).isTrue();
    }

    @Test
    void rejectsBareLineFeedsBetweenChunks() {
        client.send(CHUNKED + "\r\n1\nx\n0\n\n");
        assertThat(client.received()).startsWith("HTTP/1.1 400");
    }

    @Test
    void servesNothingAfterABodyWhoseEndIsAmbiguous() {
        client.send(CHUNKED + "Content-Length: 3\r\n\r\n1\r\nx\r\n0\r\n\r\n" + get("/smuggled"));
        assertServed();
        assertThat(exchanges).hasSize(1);
        assertThat(client.isKept()).isFalse();
    }

    @Test
    void rejectsTooManyHeaderFields() {
        client.send("GET / HTTP/1.1\n" + "a:\n".repeat(ConnectionLimits.HEADER_FIELDS_MAX + 1));
        assertThat(client.received()).startsWith("HTTP/1.1 431");
    }

    @Test
    void servesTheWholeRequestsBeforeAHalfClose() {
        client.send(get("/a") + get("/b") + "GET /c");
        client.halfClose();
        client.passSeconds(5);
        assertServed();
        assertServed();
        assertThat(client.isKept()).isFalse();
    }

    @Test
    void halfCloseEndsACallThatStaysOpen() {
        client.send(get("/lock"));
        assertThat(exchanges.getFirst().memory().tryStayOpen(0)).isTrue();
        client.halfClose();
        assertThat(client.isKept()).isFalse();
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void halfCloseEndsACallThatStartsToWaitLater() {
        client.send(get("/lock"));
        client.halfClose();
        assertThat(exchanges.getFirst().memory().tryStayOpen(0)).isTrue();
        client.passSeconds(1);
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void halfCloseEndsACallThatIsNeverAnswered() {
        client.send(get("/"));
        client.halfClose();
        client.passSeconds(Transfer.IDLE_SECONDS_MAX + 1);
        assertThat(exchanges.getFirst().hasEnded()).isTrue();
    }

    @Test
    void halfCloseEndsAnIncompleteRequest() {
        client.send(CHUNKED + "\r\n5\r\nx");
        client.halfClose();
        assertThat(client.isKept()).isFalse();
    }
}
