package io.jangada.frontend;

import io.jangada.frontend.gateway.WebSocketGateway;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Controls which web pages may access this member. {@code --cors} lists the origins whose pages may
 * read responses. {@code --host-whitelist} lists the accepted Host headers, which defeats DNS
 * rebinding (CVE-2018-5702). TLS connections skip the host check, because rebinding does not work
 * over TLS.
 *
 * @param origins the allowed origins; {@code *} allows all
 * @param hosts the allowed host names; {@code *} allows all
 */
public record CorsPolicy(Set<String> origins, Set<String> hosts) {
    private static final String ALL = "*";

    /** Returns {@code delegate} with this policy applied to every request. */
    public RouteHandler decorate(RouteHandler delegate) {
        return restrictHosts((exchange, target) -> serve(delegate, exchange, target));
    }

    /** Returns {@code delegate} behind the host check alone, so that it grants no CORS request. */
    public RouteHandler restrictHosts(RouteHandler delegate) {
        return (exchange, target) -> serveIfHostAllowed(delegate, exchange, target);
    }

    private void serveIfHostAllowed(
            RouteHandler delegate, HttpExchange exchange, RequestTarget target) {
        CharSequence authority = exchange.headers().authority();
        String host =
                host(authority == null ? exchange.header(HttpHeaderNames.HOST) : "" + authority);
        if (exchange.sslSession() == null && !isAllowed(hosts, host)) {
            exchange.respond(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    HttpExchange.TEXT,
                    "the host of this request, "
                            + host
                            + ", is not listed in --host-whitelist; add it there or use TLS\n");
            return;
        }
        delegate.handle(exchange, target);
    }

    private void serve(RouteHandler delegate, HttpExchange exchange, RequestTarget target) {
        String origin = exchange.header(HttpHeaderNames.ORIGIN);
        // Browsers do not apply CORS to WebSockets, so the server has to check the origin.
        if (WebSocketGateway.isUpgradeRequest(exchange)
                && origin != null
                && !isAllowed(origins, origin)) {
            exchange.respond(
                    HttpResponseStatus.FORBIDDEN,
                    HttpExchange.TEXT,
                    "the origin of this page is not listed in --cors\n");
            return;
        }
        addCorsHeaders(exchange, origin);
        if (exchange.method().equals("OPTIONS")) {
            exchange.respond(HttpResponseStatus.OK);
        } else {
            delegate.handle(exchange, target);
        }
    }

    private void addCorsHeaders(HttpExchange exchange, @Nullable String origin) {
        String allowed = origins.contains(ALL) ? ALL : origin;
        if (allowed != null && isAllowed(origins, allowed)) {
            exchange.addResponseHeader(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowed);
            exchange.addResponseHeader(
                    HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS,
                    "POST, GET, OPTIONS, PUT, DELETE");
            exchange.addResponseHeader(
                    HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS,
                    "accept, content-type, authorization");
        }
    }

    private static boolean isAllowed(Set<String> names, String name) {
        return names.contains(ALL) || names.contains(name);
    }

    /** Returns the host of {@code authority}, without the port and without IPv6 brackets. */
    public static String host(@Nullable String authority) {
        if (authority == null) {
            return "";
        }
        String host = authority.replaceFirst(":[0-9]*$", "");
        return host.startsWith("[") && host.endsWith("]")
                ? host.substring(1, host.length() - 1)
                : host;
    }
}
