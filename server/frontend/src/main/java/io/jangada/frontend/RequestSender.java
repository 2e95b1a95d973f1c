package io.jangada.frontend;

import io.jangada.frontend.http.HttpExchange;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the head of a plain HTTP request and its connection tell about its sender.
 *
 * @param authority the host and the port that the request names; empty if it names none
 * @param loopbackListener whether the port is bound to a loopback address
 */
public record RequestSender(
        Iterable<Map.Entry<CharSequence, CharSequence>> headers,
        String authority,
        boolean tls,
        boolean loopbackListener) {
    private static final String FETCH_SITE = "sec-fetch-site";
    private static final Set<String> PROXY_HEADERS = Set.of("forwarded", "via", "x-real-ip");
    private static final Pattern PORT = Pattern.compile(":[0-9]*$");
    private static final Pattern BRACKETS_OR_FINAL_DOT = Pattern.compile("^\\[|]$|\\.$");

    public static RequestSender of(HttpExchange exchange) {
        CharSequence authority = exchange.headers().authority();
        return new RequestSender(
                exchange.headers(),
                authority != null
                        ? authority.toString()
                        : Objects.requireNonNullElse(exchange.header(HttpHeaderNames.HOST), ""),
                exchange.sslSession() != null,
                isLoopback(exchange.listener()));
    }

    public static RequestSender of(HttpRequest request, Channel connection) {
        return new RequestSender(
                request.headers()::iteratorCharSequence,
                request.headers().get(HttpHeaderNames.HOST, ""),
                connection.pipeline().get(SslHandler.class) != null,
                isLoopback(connection.parent()));
    }

    private static boolean isLoopback(@Nullable Channel listener) {
        return listener != null
                && listener.localAddress() instanceof InetSocketAddress bound
                && bound.getAddress().isLoopbackAddress();
    }

    private @Nullable String header(String name) {
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            if (AsciiString.contentEqualsIgnoreCase(name, header.getKey())) {
                return header.getValue().toString();
            }
        }
        return null;
    }

    @Nullable String origin() {
        return header("origin");
    }

    /** Returns the host of the authority, in the form of {@link #hostOf}. */
    String host() {
        return hostOf(authority);
    }

    /** Returns the host in lower case, without the port, a final dot and IPv6 brackets. */
    static String hostOf(String authority) {
        return hostName(PORT.matcher(authority).replaceFirst(""));
    }

    static String hostName(String host) {
        return BRACKETS_OR_FINAL_DOT.matcher(host.toLowerCase(Locale.ROOT)).replaceAll("");
    }

    /** Returns an origin as browsers write it: in lower case, and without a default port. */
    static String canonicalOrigin(String origin) {
        String lower = origin.toLowerCase(Locale.ROOT);
        return lower.replaceFirst(lower.startsWith("https:") ? ":(443)?$" : ":(80)?$", "");
    }

    /**
     * A page's GET of its own origin has no Origin. Node's fetch sends only Sec-Fetch-Mode.
     * WebSocket libraries send an Origin too, so there the browser's other headers decide: a page
     * can neither change the headers of a WebSocket nor add Sec-WebSocket-Key to another request.
     */
    public boolean isBrowser() {
        String agent = Objects.requireNonNullElse(header("user-agent"), "");
        return (header("sec-websocket-key") == null
                        ? origin() != null
                        : header("accept-language") != null || header("pragma") != null)
                || header(FETCH_SITE) != null
                || header("referer") != null
                || (agent.startsWith("Mozilla/") && !agent.contains("PowerShell"));
    }

    /**
     * Whether the browser shows that a page of another origin, or none, has made the request. Its
     * own verdict comes first, because that stays right behind a proxy that changes the host.
     * Browsers send it only over TLS and to loopback addresses.
     */
    public boolean isCrossOrigin() {
        String site = header(FETCH_SITE);
        if (site != null) {
            return !site.equals("same-origin");
        }
        String origin = origin();
        if (origin == null) {
            return false;
        }
        // A proxy may have ended TLS.
        List<String> schemes = tls ? List.of("https://") : List.of("http://", "https://");
        return schemes.stream()
                .map(scheme -> canonicalOrigin(scheme + authority))
                .noneMatch(canonicalOrigin(origin)::equals);
    }

    /**
     * Whether any site could have caused the request with a link or an image. Such a request has no
     * Origin, so only a route without an effect may serve it.
     */
    public boolean mayBeLink() {
        String site = header(FETCH_SITE);
        return isBrowser()
                && origin() == null
                && !"none".equals(site)
                && !"same-origin".equals(site);
    }

    /** Whether the browser has used https for this host, and so has checked its certificate. */
    boolean hasUsedHttps() {
        String origin = origin();
        return origin == null
                ? header(FETCH_SITE) != null
                : origin.startsWith("https://")
                        && hostOf(origin.substring("https://".length())).equals(host());
    }

    boolean isProxy() {
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            String name = header.getKey().toString().toLowerCase(Locale.ROOT);
            if (PROXY_HEADERS.contains(name) || name.startsWith("x-forwarded-")) {
                return true;
            }
        }
        return false;
    }
}
