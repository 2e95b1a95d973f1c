package io.jangada.server.metrics;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts requests by the API version that the client reports. Clients can send any text and each
 * label stays forever, so the number and the length of labels are limited.
 */
final class ClientVersionCounters {
    static final int VERSIONS_MAX = 32;
    static final int LENGTH_MAX = 32;

    private static final AsciiString UNKNOWN = AsciiString.cached("unknown");
    private static final AsciiString OTHER = AsciiString.cached("other");

    private record Requests(LongAdder unary, LongAdder streams) {}

    private final ConcurrentHashMap<AsciiString, Requests> versions = new ConcurrentHashMap<>();

    void count(@Nullable AsciiString version, boolean unary) {
        AsciiString name = version == null ? UNKNOWN : version;
        Requests known = versions.get(name);
        Requests requests = known != null ? known : add(name);
        (unary ? requests.unary : requests.streams).increment();
    }

    private Requests add(AsciiString version) {
        boolean room = versions.size() < VERSIONS_MAX && version.length() <= LENGTH_MAX;
        return versions.computeIfAbsent(
                room ? version : OTHER, _ -> new Requests(new LongAdder(), new LongAdder()));
    }

    void write(PrometheusWriter out) {
        out.beginCounter(
                "etcd_server_client_requests_total",
                "The total number of client requests per client version.");
        new TreeMap<>(versions)
                .forEach((version, requests) -> {
                    String name = labels("client_api_version", version.toString()) + ",";
                    out.sample(name + labels("type", "stream"), requests.streams.sum());
                    out.sample(name + labels("type", "unary"), requests.unary.sum());
                });
    }
}
