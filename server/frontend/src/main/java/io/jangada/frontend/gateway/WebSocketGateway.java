package io.jangada.frontend.gateway;

import io.grpc.Status;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.frontend.http.WebSocket;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.cookie.Cookie;
import io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * Serves the gateway's paths over WebSocket. Each request and each response is one message, and
 * closing the socket ends the call.
 *
 * <p>Browsers cannot set an authorization header on a WebSocket. As with etcd, a page passes its
 * token as the subprotocol after {@code Bearer}, or in a cookie.
 */
public record WebSocketGateway(JsonGateway gateway, int frameBytesMax) implements RouteHandler {
    private static final String BEARER = "Bearer";

    /** Returns whether a request asks for a WebSocket upgrade. */
    public static boolean isUpgradeRequest(HttpExchange exchange) {
        return exchange.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION);
    }

    /** Handles a WebSocket upgrade, and passes any other request to the gateway. */
    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        if (isUpgradeRequest(exchange)) {
            exchange.upgradeToWebSocket(
                    BEARER, frameBytesMax, socket -> open(exchange, target, socket));
        } else {
            gateway.handle(exchange, target);
        }
    }

    private void open(HttpExchange exchange, RequestTarget target, WebSocket socket) {
        ServiceMethod method = gateway.methodAt(target.path());
        if (method == null) {
            exchange.reportRejection("a WebSocket for an unknown path");
            refuse(socket, Status.NOT_FOUND.withDescription("Not Found"));
        } else if (!exchange.memory().tryStayOpen(0)) {
            exchange.reportRejection("no memory for a WebSocket");
            refuse(socket, RequestErrors.NO_MEMORY);
        } else {
            gateway.startCall(
                    exchange,
                    socket,
                    method,
                    metadata(exchange),
                    new JsonResponseSink.Messages(socket));
        }
    }

    private static void refuse(WebSocket socket, Status status) {
        var _ =
                socket.writeText(
                        Unpooled.copiedBuffer(JsonErrors.body(status), StandardCharsets.UTF_8),
                        true,
                        true);
        socket.close();
    }

    private static Http2Headers metadata(HttpExchange exchange) {
        Http2Headers metadata = JsonGateway.newGatewayMetadata(exchange);
        String token = token(exchange);
        if (token != null) {
            metadata.add(RequestHeaders.AUTHORIZATION, token);
        }
        return metadata;
    }

    private static @Nullable String token(HttpExchange exchange) {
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
}
