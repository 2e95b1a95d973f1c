package io.jangada.frontend.gateway;

import io.grpc.Status;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.frontend.http.WebSocket;
import io.jangada.frontend.http.codec.HeaderList;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the gRPC services as JSON at the paths of etcd's gateway, over HTTP and WebSocket. The
 * content type is ignored, because {@code curl -d} declares a form.
 */
public final class JsonGateway implements RouteHandler {
    private final Map<String, ServiceMethod> methods = new HashMap<>();

    /** etcd's gateway forwards every header with this prefix. The services read only a few. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    private static final String BEARER = "Bearer";

    private static final List<AsciiString> CONTEXT_HEADERS =
            List.of(
                    RequestHeaders.SESSION,
                    RequestHeaders.SEQUENCE,
                    RequestHeaders.FIRST_INCOMPLETE,
                    RequestHeaders.TRACEPARENT);
    private static final List<AsciiString> FORWARDED_HEADERS =
            List.of(
                    RequestHeaders.AUTHORIZATION,
                    RequestHeaders.TIMEOUT,
                    RequestHeaders.HAS_LEADER,
                    RequestHeaders.TOKEN,
                    RequestHeaders.BACKUP_FORMAT,
                    RequestHeaders.BACKUP_LOCAL);

    private final int messageBytesMax;

    /**
     * @param messageBytesMax the size limit for a request in protobuf encoding
     */
    public JsonGateway(List<ServiceMethod> served, int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
        served.forEach(method -> methods.put(method.name(), method));
    }

    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        ServiceMethod method = methodAt(target.path());
        if (exchange.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION)) {
            int frameBytesMax = JsonRequestReader.textBytesMax(messageBytesMax);
            exchange.upgradeToWebSocket(
                    BEARER, frameBytesMax, socket -> serve(exchange, socket, method));
        } else {
            serve(exchange, method, metadata(exchange, /* certificateLogin= */ false));
        }
    }

    /**
     * Returns a handler that serves other paths as JSON.
     *
     * @param certificateLogin whether it accepts a client certificate in the place of a token, as
     *     gRPC does and the gateway does not. Browsers present their certificate for any page, so
     *     the caller must then keep cross-origin requests away from the handler
     */
    public RouteHandler forPaths(Map<String, ServiceMethod> byPath, boolean certificateLogin) {
        return (exchange, target) ->
                serve(exchange, byPath.get(target.path()), metadata(exchange, certificateLogin));
    }

    private void serve(HttpExchange exchange, @Nullable ServiceMethod method, HeaderList metadata) {
        if (method == null) {
            refuse(exchange, HttpResponseStatus.NOT_FOUND, Status.NOT_FOUND);
        } else if (!exchange.method().equals("POST")) {
            refuse(exchange, HttpResponseStatus.METHOD_NOT_ALLOWED, Status.UNIMPLEMENTED);
        } else {
            new JsonCall(exchange, null, method, metadata).start(messageBytesMax);
        }
    }

    private void serve(HttpExchange exchange, WebSocket socket, @Nullable ServiceMethod method) {
        if (method == null) {
            exchange.reportRejection("a WebSocket for an unknown path");
            refuse(socket, Status.NOT_FOUND.withDescription("Not Found"));
        } else if (!exchange.memory().tryStayOpen(0)) {
            exchange.reportRejection("no memory for a WebSocket");
            refuse(socket, RequestErrors.NO_MEMORY);
        } else {
            HeaderList metadata = newMetadata(exchange, /* certificateLogin= */ false);
            String token = tokenOfWebSocket(exchange);
            if (token != null) {
                metadata.add(RequestHeaders.AUTHORIZATION, token);
            }
            new JsonCall(exchange, socket, method, metadata).start(messageBytesMax);
        }
    }

    /** Returns the method at a path such as {@code /v3/kv/range}, or null if there is none. */
    public @Nullable ServiceMethod methodAt(String path) {
        return methods.get(GatewayPaths.method(path));
    }

    private static void refuse(HttpExchange exchange, HttpResponseStatus http, Status status) {
        exchange.respond(
                http,
                HttpExchange.JSON,
                JsonErrors.body(status.withDescription(http.reasonPhrase())));
    }

    private static void refuse(WebSocket socket, Status status) {
        var error = Unpooled.copiedBuffer(JsonErrors.body(status), StandardCharsets.UTF_8);
        var _ = socket.writeText(error, true, true);
        socket.close();
    }

    /**
     * Browsers cannot set an authorization header on a WebSocket. As with etcd, a page passes its
     * token in a cookie, or as the subprotocol after {@code Bearer}.
     */
    private static @Nullable String tokenOfWebSocket(HttpExchange exchange) {
        for (CharSequence header : exchange.headers().getAll(HttpHeaderNames.COOKIE)) {
            for (Cookie cookie : ServerCookieDecoder.STRICT.decodeAll(header.toString())) {
                if (cookie.name().equals("token")) {
                    return cookie.value();
                }
            }
        }
        String protocols = exchange.header(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        return protocols != null && protocols.startsWith(BEARER + ",")
                ? protocols.substring(BEARER.length() + 1).strip()
                : exchange.header(HttpHeaderNames.AUTHORIZATION);
    }

    /** Returns new metadata with the request's session and trace headers. */
    private static HeaderList newMetadata(HttpExchange exchange, boolean certificateLogin) {
        HeaderList metadata = new HeaderList(/* validate= */ false);
        if (!certificateLogin) {
            metadata.add(RequestHeaders.GATEWAY_MARKER, HttpExchange.JSON);
        }
        for (AsciiString name : CONTEXT_HEADERS) {
            exchange.headers().getAll(METADATA_PREFIX + name).forEach(v -> metadata.add(name, v));
            exchange.headers().getAll(name).forEach(v -> metadata.add(name, v));
        }
        return metadata;
    }

    private static HeaderList metadata(HttpExchange exchange, boolean certificateLogin) {
        HeaderList metadata = newMetadata(exchange, certificateLogin);
        for (AsciiString name : FORWARDED_HEADERS) {
            CharSequence value = exchange.headers().get(METADATA_PREFIX + name);
            if (value == null && !name.equals(RequestHeaders.TOKEN)) {
                value = exchange.headers().get(name);
            }
            if (value != null) {
                metadata.add(name, value);
            }
        }
        return metadata;
    }
}
