package io.jangada.server.gateway;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.jangada.api.internal.BackupMetadata;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.server.admission.RequestMemoryLimit;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the gRPC services as JSON at the paths of etcd's gateway. The content type is ignored,
 * because {@code curl -d} declares a form.
 */
public final class JsonGateway implements HttpService {
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    /**
     * The metadata that marks a call from the gateway, as in etcd. Such a call is authenticated
     * only by its token, never by a certificate.
     */
    public static final Metadata.Key<String> GATEWAY_MARKER =
            Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);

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
    public HttpService withWebSockets() {
        return WebSocketGateway.withFallback(this, limits.textBytes());
    }

    @Override
    public HttpResponse serve(ServiceRequestContext call, HttpRequest request) {
        ServerMethodDefinition<?, ?> method = method(call);
        if (method == null) {
            return errorResponse(HttpStatus.NOT_FOUND, Status.NOT_FOUND, "Not Found");
        }
        if (request.method() != HttpMethod.POST) {
            return errorResponse(
                    HttpStatus.METHOD_NOT_ALLOWED, Status.UNIMPLEMENTED, "Method Not Allowed");
        }
        if (!method.getMethodDescriptor().getType().serverSendsOneMessage()) {
            ChunkJoiner.install(call);
        }
        HttpResponseWriter response = HttpResponse.streaming();
        JsonRequestReader reader =
                new JsonRequestReader(
                        call,
                        asProtobufMethod(method),
                        metadata(request),
                        JsonResponseSink.forHttpBody(response),
                        limits);
        request.subscribe(new BodySubscriber(reader), call.eventLoop());
        return response;
    }

    private @Nullable ServerMethodDefinition<?, ?> method(ServiceRequestContext call) {
        return methods.get(GatewayPaths.method(call.path()));
    }

    private static HttpResponse errorResponse(HttpStatus http, Status status, String description) {
        return HttpResponse.of(
                http, MediaType.JSON, JsonErrors.body(status.withDescription(description)));
    }

    /**
     * Starts a call of the method at the path of {@code context}. Returns null if there is no such
     * method.
     */
    @Nullable JsonRequestReader startCall(
            ServiceRequestContext context, Metadata metadata, JsonResponseSink out) {
        ServerMethodDefinition<?, ?> method = method(context);
        return method == null
                ? null
                : new JsonRequestReader(context, asProtobufMethod(method), metadata, out, limits);
    }

    /** All requests are protobuf messages, so the cast is safe. */
    @SuppressWarnings("unchecked")
    private static ServerMethodDefinition<Message, Object> asProtobufMethod(
            ServerMethodDefinition<?, ?> method) {
        return (ServerMethodDefinition<Message, Object>) method;
    }

    /** Returns new metadata with {@link #GATEWAY_MARKER} and the request's session headers. */
    static Metadata newGatewayMetadata(RequestHeaders headers) {
        Metadata metadata = new Metadata();
        metadata.put(GATEWAY_MARKER, "application/json");
        for (Metadata.Key<String> key : SESSION_HEADERS) {
            for (String name : List.of(METADATA_PREFIX + key.name(), key.name())) {
                headers.getAll(name).forEach(value -> metadata.put(key, value));
            }
        }
        return metadata;
    }

    static Metadata.Key<String> textKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private static Metadata metadata(HttpRequest request) {
        RequestHeaders headers = request.headers();
        Metadata metadata = newGatewayMetadata(headers);
        for (String name :
                List.of(
                        "authorization",
                        "grpc-timeout",
                        "hasleader",
                        "token",
                        BackupMetadata.FORMAT.name())) {
            String value = headers.get(METADATA_PREFIX + name);
            if (value == null && !name.equals("token")) {
                value = headers.get(name);
            }
            if (value != null) {
                metadata.put(textKey(name), value);
            }
        }
        return metadata;
    }

    private record BodySubscriber(JsonRequestReader reader) implements Subscriber<HttpObject> {
        @Override
        public void onSubscribe(Subscription body) {
            reader.subscribe(body);
        }

        @Override
        public void onNext(HttpObject chunk) {
            if (chunk instanceof HttpData data) {
                reader.add(data.array());
            } else {
                reader.readMore();
            }
        }

        @Override
        public void onComplete() {
            reader.end();
        }

        @Override
        public void onError(Throwable cause) {
            reader.cancel();
        }
    }
}
