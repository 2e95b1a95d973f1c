package io.jangada.server.etcd.session;

import io.jangada.node.session.SessionStats;
import io.jangada.server.metrics.PrometheusWriter;

/** The metrics of this member's session table. */
public final class SessionMetrics {
    private SessionMetrics() {}

    public static void write(SessionStats stats, PrometheusWriter out) {
        out.gauge("jangada_sessions", "Number of open client sessions.", stats.sessions());
        out.gauge(
                "jangada_session_requests",
                "Number of applied requests that the sessions remember.",
                stats.requests());
        out.gauge(
                "jangada_session_cache_size_in_bytes",
                "Size of the responses that are cached for retries, in bytes.",
                stats.cachedBytes());
        out.counter(
                "jangada_session_retries_total",
                "Total number of retries that this member recognized and did not apply again.",
                stats.retriesAnswered() + stats.responsesUnavailable());
        out.counter(
                "jangada_session_cache_misses_total",
                "Total number of those retries whose response was not cached.",
                stats.responsesUnavailable());
        out.counter(
                "jangada_sessions_expired_total",
                "Total number of sessions that ended because they were idle.",
                stats.expired());
        out.counter(
                "jangada_sessions_evicted_total",
                "Total number of sessions that ended because the session table was full.",
                stats.evicted());
    }
}
