package io.jangada.server.gateway;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.server.admission.RequestErrors;
import io.jangada.server.admission.RequestMemoryLimit;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.http.HttpExchange;
import io.jangada.server.http.RequestBody;
import io.jangada.server.http.RequestTarget;
import io.jangada.server.http.RouteHandler;
import io.netty.buffer.ByteBuf;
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

    private static final List<Metadata.Key<String>> SESSION_HEADERS =
            List.of(
                    SessionMetadata.SESSION,
                    SessionMetadata.SEQUENCE,
                    SessionMetadata.FIRST_INCOMPLETE);

    private final JsonRequestLimits limits;

    /**
     * @param services the services, including their interceptors
     * @param messageBytesMax the size limit for a request in protobuf encoding
     * @param memory limits the large requests of all calls together
     */
    public JsonGateway(
            List<ServerServiceDefinition> services,
            int messageBytesMax,
            RequestMemoryLimit memory) {
        this.limits = new JsonRequestLimits(messageBytesMax, memory);
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                methods.put(method.getMethodDescriptor().getFullMethodName(), method);
            }
        }
    }

    /** Returns this gateway with support for calls over WebSocket. */
    public RouteHandler withWebSockets() {
        return new WebSocketGateway(this, limits.textBytes());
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
            return;
        }
        if (!exchange.method().equals("POST")) {
            refuse(exchange, HttpResponseStatus.METHOD_NOT_ALLOWED, Status.UNIMPLEMENTED);
            return;
        }
        JsonRequestReader reader =
                new JsonRequestReader(
                        exchange,
                        asProtobufMethod(method),
                        metadata,
                        new JsonResponseSink.HttpBody(exchange),
                        limits);
        RequestBody body = exchange.body();
        body.read(new BodyListener(body, reader));
        body.setIdle(!method.getMethodDescriptor().getType().serverSendsOneMessage());
        reader.readFrom(body::resume);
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

    /** Starts a call of the method at {@code target}. Returns null if there is no such method. */
    @Nullable JsonRequestReader startCall(
            HttpExchange exchange, RequestTarget target, Metadata metadata, JsonResponseSink out) {
        ServerMethodDefinition<?, ?> method = methodAt(target.path());
        return method == null
                ? null
                : new JsonRequestReader(exchange, asProtobufMethod(method), metadata, out, limits);
    }

    /** All requests are protobuf messages, so the cast is safe. */
    @SuppressWarnings("unchecked")
    private static ServerMethodDefinition<Message, Object> asProtobufMethod(
            ServerMethodDefinition<?, ?> method) {
        return (ServerMethodDefinition<Message, Object>) method;
    }

    /** Returns new metadata with the gateway's marker and the request's session headers. */
    static Metadata newGatewayMetadata(HttpExchange exchange) {
        Metadata metadata = new Metadata();
        metadata.put(CallContext.GATEWAY_MARKER, "application/json");
        for (Metadata.Key<String> key : SESSION_HEADERS) {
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
        for (String name :
                List.of(
                        "authorization",
                        "grpc-timeout",
                        "hasleader",
                        "token",
                        BackupMetadata.FORMAT.name())) {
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

    /** Passes on one chunk at a time. */
    private record BodyListener(RequestBody body, JsonRequestReader reader)
            implements RequestBody.Listener {
        @Override
        public void onData(ByteBuf data) {
            byte[] chunk = new byte[data.readableBytes()];
            data.readBytes(chunk);
            body.pause();
            reader.add(chunk);
        }

        @Override
        public void onEnd() {
            reader.end();
        }

        @Override
        public void onFailed(RequestBody.Failure failure) {
            reader.abort(
                    switch (failure) {
                        case STALLED -> RequestErrors.STALLED;
                        case QUEUE_FULL -> RequestErrors.NO_MEMORY;
                    });
        }
    }
}
