package io.jangada.frontend.gateway;

import io.grpc.Status;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestSource;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the gRPC services as JSON at the paths of etcd's gateway. The content type is ignored,
 * because {@code curl -d} declares a form.
 */
public final class JsonGateway implements RouteHandler {
    private final Map<String, ServiceMethod> methods = new HashMap<>();

    /** etcd's gateway forwards every header with this prefix. The services read only a few. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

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

    /** Returns this gateway with support for calls over WebSocket. */
    public RouteHandler withWebSockets() {
        return new WebSocketGateway(this, JsonRequestReader.textBytesMax(messageBytesMax));
    }

    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        serve(exchange, methodAt(target.path()), metadata(exchange));
    }

    /**
     * Returns a handler that serves other paths as JSON.
     *
     * @param certificateLogin whether it accepts a client certificate in the place of a token, as
     *     gRPC does and the gateway does not. Browsers present their certificate for any page, so
     *     the caller must then keep cross-origin requests away from the handler
     */
    public RouteHandler forPaths(Map<String, ServiceMethod> byPath, boolean certificateLogin) {
        return (exchange, target) -> {
            Http2Headers metadata = metadata(exchange);
            if (certificateLogin) {
                metadata.remove(RequestHeaders.GATEWAY_MARKER);
            }
            serve(exchange, byPath.get(target.path()), metadata);
        };
    }

    private void serve(
            HttpExchange exchange, @Nullable ServiceMethod method, Http2Headers metadata) {
        if (method == null) {
            refuse(exchange, HttpResponseStatus.NOT_FOUND, Status.NOT_FOUND);
        } else if (!exchange.method().equals("POST")) {
            refuse(exchange, HttpResponseStatus.METHOD_NOT_ALLOWED, Status.UNIMPLEMENTED);
        } else {
            JsonResponseSink out = new JsonResponseSink.HttpBody(exchange);
            startCall(exchange, exchange.body(), method, metadata, out);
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

    void startCall(
            HttpExchange exchange,
            RequestSource source,
            ServiceMethod method,
            Http2Headers metadata,
            JsonResponseSink out) {
        new JsonRequestReader(exchange, source, method, metadata, out, messageBytesMax).start();
    }

    /**
     * Returns new metadata with the gateway's marker and the request's session and trace headers.
     */
    static Http2Headers newGatewayMetadata(HttpExchange exchange) {
        Http2Headers metadata = new DefaultHttp2Headers(/* validate= */ false);
        metadata.add(RequestHeaders.GATEWAY_MARKER, HttpExchange.JSON);
        for (AsciiString name : CONTEXT_HEADERS) {
            metadata.add(name, exchange.headers().getAll(METADATA_PREFIX + name));
            metadata.add(name, exchange.headers().getAll(name));
        }
        return metadata;
    }

    private static Http2Headers metadata(HttpExchange exchange) {
        Http2Headers metadata = newGatewayMetadata(exchange);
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
