package io.jangada.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.AsciiString;

import org.junit.jupiter.api.Test;

/** Clients cannot fill the memory with the API versions that they report. */
final class ClientVersionCountersTest {
    private final ClientVersionCounters versions = new ClientVersionCounters();

    private String text() {
        PrometheusWriter out = new PrometheusWriter();
        versions.write(out);
        return out.toString();
    }

    @Test
    void countsVersionsBeyondTheLimitAsOther() {
        for (int i = 0; i < 10 * ClientVersionCounters.VERSIONS_MAX; i++) {
            versions.count(AsciiString.of("3." + i), true);
        }
        versions.count(AsciiString.of("3.1"), false);
        assertThat(text().lines())
                .contains(
                        "etcd_server_client_requests_total{client_api_version=\"3.1\",type=\"stream\"}"
                            + " 1",
                        "etcd_server_client_requests_total{client_api_version=\"3.1\",type=\"unary\"}"
                            + " 1",
                        "etcd_server_client_requests_total{client_api_version=\"other\",type=\"unary\"}"
                            + " "
                                + 9 * ClientVersionCounters.VERSIONS_MAX)
                .hasSize(2 + 2 * (ClientVersionCounters.VERSIONS_MAX + 1));
    }

    @Test
    void dropsLongVersionsAndEscapesTheRest() {
        versions.count(AsciiString.of("x".repeat(ClientVersionCounters.LENGTH_MAX + 1)), true);
        versions.count(AsciiString.of("a\"b\\c\nd"), true);
        versions.count(null, true);
        assertThat(text())
                .contains("{client_api_version=\"other\",type=\"unary\"} 1\n")
                .contains("{client_api_version=\"a\\\"b\\\\c\\nd\",type=\"unary\"} 1\n")
                .contains("{client_api_version=\"unknown\",type=\"unary\"} 1\n");
    }
}
