package io.jangada.frontend.gateway;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestSource;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the gRPC services as JSON at the paths of etcd's gateway. The content type is ignored,
 * because {@code curl -d} declares a form.
 */
public final class JsonGateway implements RouteHandler {
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    /** etcd's gateway forwards every header with this prefix. The services read only a few. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    private static final List<Metadata.Key<String>> CONTEXT_HEADERS =
            List.of(
                    SessionMetadata.SESSION,
                    SessionMetadata.SEQUENCE,
                    SessionMetadata.FIRST_INCOMPLETE,
                    textKey("traceparent"));

    private static final List<String> FORWARDED_HEADERS =
            List.of(
                    "authorization",
                    "grpc-timeout",
                    "hasleader",
                    "token",
                    BackupMetadata.FORMAT.name());

    private final int messageBytesMax;

    /**
     * @param services the services, including their interceptors
     * @param messageBytesMax the size limit for a request in protobuf encoding
     */
    public JsonGateway(List<ServerServiceDefinition> services, int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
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
    public RouteHandler forPaths(
            Map<String, ServerMethodDefinition<?, ?>> byPath, boolean certificateLogin) {
        return (exchange, target) -> {
            Metadata metadata = metadata(exchange);
            if (certificateLogin) {
                metadata.discardAll(CallContext.GATEWAY_MARKER);
            }
            serve(exchange, byPath.get(target.path()), metadata);
        };
    }

    private void serve(
            HttpExchange exchange,
            @Nullable ServerMethodDefinition<?, ?> method,
            Metadata metadata) {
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
    public @Nullable ServerMethodDefinition<?, ?> methodAt(String path) {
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
            ServerMethodDefinition<?, ?> method,
            Metadata metadata,
            JsonResponseSink out) {
        if (!method.getMethodDescriptor().getType().serverSendsOneMessage()) {
            exchange.allowPauses();
        }
        @SuppressWarnings("unchecked") // A method's marshaller and handler agree on the types.
        var untyped = (ServerMethodDefinition<Object, Object>) method;
        new JsonRequestReader(exchange, source, untyped.getMethodDescriptor(), out, messageBytesMax)
                .start(untyped.getServerCallHandler(), metadata);
    }

    /**
     * Returns new metadata with the gateway's marker and the request's session and trace headers.
     */
    static Metadata newGatewayMetadata(HttpExchange exchange) {
        Metadata metadata = new Metadata();
        metadata.put(CallContext.GATEWAY_MARKER, "application/json");
        for (Metadata.Key<String> key : CONTEXT_HEADERS) {
            for (String name : List.of(METADATA_PREFIX + key.name(), key.name())) {
                exchange.headers()
                        .getAll(name)
                        .forEach(value -> metadata.put(key, value.toString()));
            }
        }
        return metadata;
    }

    static Metadata.Key<String> textKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static Metadata metadata(HttpExchange exchange) {
        Metadata metadata = newGatewayMetadata(exchange);
        for (String name : FORWARDED_HEADERS) {
            String value = exchange.header(METADATA_PREFIX + name);
            if (value == null && !name.equals("token")) {
                value = exchange.header(name);
            }
            if (value != null) {
                metadata.put(textKey(name), value);
            }
        }
        return metadata;
    }
}
