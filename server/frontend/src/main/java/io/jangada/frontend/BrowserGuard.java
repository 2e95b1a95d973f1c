package io.jangada.frontend;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RouteHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the pages of other sites away from a member's plain HTTP. Such a page either shows its own
 * origin, or has pointed its own host name at the member (DNS rebinding), which TLS rules out.
 *
 * @param origins the origins whose pages may call the member besides its own; {@code *} is all
 * @param hosts the member's names besides localhost and IP addresses; {@code *} is all
 * @param refusesAllForeignHosts whether another name is refused even where no page can be behind it
 */
public record BrowserGuard(Set<String> origins, Set<String> hosts, boolean refusesAllForeignHosts) {
    private static final String ALL = "*";

    /** A name that no site can register, such as a machine's own or host.docker.internal. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[^.]+|.*\\.(localdomain|internal)");

    /** The guard of a member that has no names, and lets no other origin in. */
    public static final BrowserGuard DEFAULT = new BrowserGuard(Set.of(), Set.of(), false);

    /** The response to a request that must have no effect. */
    public record Refusal(HttpResponseStatus status, String text) {}

    public BrowserGuard {
        origins = origins.stream().map(RequestSender::canonicalOrigin).collect(toUnmodifiableSet());
        hosts = hosts.stream().map(RequestSender::hostName).collect(toUnmodifiableSet());
    }

    /** Returns null if the request may pass. */
    public @Nullable Refusal check(RequestSender sender) {
        if (!sender.tls() && isForeign(sender.host()) && refusesForeignHost(sender)) {
            return new Refusal(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    ("the host of this request, %.255s, is not listed in --host-whitelist; use an"
                         + " IP address or TLS, or list there every name that any HTTP client"
                         + " uses\n")
                            .formatted(sender.host()));
        }
        String origin = sender.origin();
        if (origin != null && sender.isCrossOrigin() && !isListed(origin)) {
            return new Refusal(
                    HttpResponseStatus.FORBIDDEN,
                    "the origin of this page, %.255s, is not listed in --cors\n".formatted(origin));
        }
        return null;
    }

    private boolean isForeign(String host) {
        return !host.isEmpty()
                && !("." + host).endsWith(".localhost")
                && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host)
                && !hosts.contains(host)
                && !hosts.contains(ALL);
    }

    /**
     * Programs use names that a member cannot know, such as a Service's, but for loopback no public
     * one.
     */
    private boolean refusesForeignHost(RequestSender sender) {
        if (refusesAllForeignHosts) {
            return true;
        }
        return sender.isBrowser()
                ? !sender.hasUsedHttps()
                : sender.loopbackListener()
                        && !sender.isProxy()
                        && !PRIVATE_NAME.matcher(sender.host()).matches();
    }

    private boolean isListed(String origin) {
        return origins.contains(ALL) || origins.contains(RequestSender.canonicalOrigin(origin));
    }

    /** Returns {@code route} with the CORS headers that let the listed origins read responses. */
    public RouteHandler withCors(RouteHandler route) {
        return (exchange, target) -> {
            addCorsHeaders(exchange);
            if (exchange.method().equals("OPTIONS")) {
                exchange.respond(HttpResponseStatus.OK);
            } else {
                route.handle(exchange, target);
            }
        };
    }

    private void addCorsHeaders(HttpExchange exchange) {
        String allowed = origins.contains(ALL) ? ALL : exchange.header(HttpHeaderNames.ORIGIN);
        if (allowed != null && isListed(allowed)) {
            exchange.addResponseHeader(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowed);
            exchange.addResponseHeader(
                    HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS,
                    "POST, GET, OPTIONS, PUT, DELETE");
            exchange.addResponseHeader(
                    HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS,
                    "accept, content-type, authorization");
        }
    }
}
