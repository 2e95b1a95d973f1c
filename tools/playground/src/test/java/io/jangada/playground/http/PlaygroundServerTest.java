package io.jangada.playground.http;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.playground.file.StepFile;
import io.jangada.playground.timeline.PlaybackTimeline;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;

final class PlaygroundServerTest {
    private static final String LOCAL = "Host: localhost\r\n";
    private static final String JSON = LOCAL + "Content-Type: application/json\r\n";
    private static final String RUN =
            "{\"version\":2,\"scene\":\"\",\"seed\":1,\"servers\":5,\"diskMillis\":8,\"lossPercent\":0,\"actions\":[],\"from\":0}";

    private static String request(String line, String headers, String body) throws IOException {
        try (PlaygroundServer server = PlaygroundServer.start(0, null)) {
            return request(server, line, headers, body);
        }
    }

    private static String request(PlaygroundServer server, String line, String headers, String body)
            throws IOException {
        URI url = URI.create(server.url());
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            String text =
                    line
                            + " HTTP/1.1\r\n"
                            + headers
                            + "Connection: close\r\nContent-Length: "
                            + body.length()
                            + "\r\n\r\n"
                            + body;
            socket.getOutputStream().write(text.getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertThat(response)
                    .containsIgnoringCase("content-security-policy: default-src 'none'");
            return response.substring("HTTP/1.1 ".length());
        }
    }

    @Test
    void reportsItsOwnFailureAsServerError() throws IOException {
        StepFile broken =
                new StepFile() {
                    @Override
                    public Summary summary() {
                        return new Summary("failure", "", List.of(), 0, 0);
                    }

                    @Override
                    public PlaybackTimeline window(long from) {
                        throw new IllegalStateException("a failure that this test expects");
                    }
                };
        try (PlaygroundServer server = PlaygroundServer.start(0, broken)) {
            String id =
                    request(server, "GET /api/session", LOCAL, "")
                            .replaceFirst("(?s).*\"file\":\\{\"id\":(\"[^\"]+\").*", "$1");
            assertThat(request(server, "POST /api/file", JSON, "{\"from\":0,\"id\":" + id + "}"))
                    .startsWith("500");
        }
    }

    @Test
    void respondsOnlyToItsOwnPage() throws IOException {
        assertThat(request("POST /api/run", JSON + "Origin: http://localhost\r\n", RUN))
                .startsWith("200");
        assertThat(request("POST /api/run", JSON + "Origin: http://other.invalid\r\n", RUN))
                .startsWith("403");
        assertThat(request("GET /api/session", "Host: localhost.invalid\r\n", ""))
                .startsWith("403");
        assertThat(request("POST /api/run", LOCAL + "Content-Type: text/plain\r\n", RUN))
                .startsWith("415");
        assertThat(request("GET /static/shared/../../web/WebAssets.class", LOCAL, ""))
                .startsWith("404");
    }

    @Test
    void explainsAnInvalidRequest() throws IOException {
        assertThat(request("POST /api/run", JSON, "[")).startsWith("400");
        assertThat(request("POST /api/run", JSON, RUN.replace("[]", "3"))).startsWith("400");
        assertThat(request("POST /api/run", JSON, RUN.replace("[]", "[3]"))).startsWith("400");
        assertThat(request("POST /api/run", JSON, RUN.replace(":5", ":{}"))).startsWith("400");
        assertThat(request("POST /api/run", JSON, "[]")).startsWith("400");
        assertThat(request("POST /api/run", JSON, RUN.replace("\"version\":2", "\"version\":9")))
                .contains("of version 9");
        assertThat(request("POST /api/run", JSON, RUN.replace(":5", ":50")))
                .contains("between 1 and 7, was 50");
        assertThat(request("POST /api/run", JSON, " ".repeat(65_537))).startsWith("413");
        assertThat(request("POST /api/file", JSON, "{\"id\":\"x\",\"from\":0}"))
                .contains("no longer open");
    }
}
