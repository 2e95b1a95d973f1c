package io.jangada.server.console;

import io.jangada.frontend.http.HttpExchange;
import io.netty.handler.codec.http.HttpHeaderNames;

import org.jspecify.annotations.Nullable;

/**
 * Refuses calls from pages of other origins, whatever {@code --cors} allows. A browser presents its
 * client certificate for any page's request, so a call could otherwise act as the browser's user.
 *
 * <p>There are two independent checks. Another origin can send a custom header only after a CORS
 * preflight, which the console never grants. Browsers also name the source of a request in headers
 * that a page cannot change.
 */
final class SameOriginGuard {
    private static final String REQUIRED_HEADER = "jangada-console";
    private static final String FETCH_SITE = "sec-fetch-site";

    private SameOriginGuard() {}

    /** Returns why the request is refused, or null if it may pass. */
    static @Nullable String check(HttpExchange exchange) {
        if (isCrossOrigin(exchange)) {
            return "the console accepts calls only from its own page";
        }
        if (exchange.header(REQUIRED_HEADER) == null) {
            return "a call of the console needs the header " + REQUIRED_HEADER;
        }
        return null;
    }

    /**
     * Prefers the browser's own verdict, which stays correct behind a proxy that changes the host.
     * Browsers send it only over TLS and to loopback addresses.
     */
    private static boolean isCrossOrigin(HttpExchange exchange) {
        String site = exchange.header(FETCH_SITE);
        if (site != null) {
            return !site.equals("same-origin");
        }
        String origin = exchange.header(HttpHeaderNames.ORIGIN);
        String scheme = exchange.sslSession() == null ? "http://" : "https://";
        return origin != null && !origin.equalsIgnoreCase(scheme + exchange.headers().authority());
    }
}
