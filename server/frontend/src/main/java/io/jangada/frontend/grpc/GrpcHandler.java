package io.jangada.frontend.grpc;

import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.Status;
import io.jangada.frontend.admission.AdmissionController;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.frontend.http.Http2Exchange;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.HttpHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Starts the gRPC calls of a set of services. It treats a request's content type and compression as
 * etcd's gRPC library does.
 */
public final class GrpcHandler implements HttpHandler {
    private static final Http2Headers TOO_MANY_REQUESTS =
            GrpcHeaders.trailersOnly(RequestErrors.TOO_MANY_REQUESTS.getStatus());

    private static final Decompressor GZIP = new Codec.Gzip();

    private record Route(
            ServiceMethod method, AdmissionController.Kind kind, RequestParser parser) {}

    private final Map<String, Route> routes = new HashMap<>();

    private final AdmissionController admission;
    private final HttpHandler fallback;

    /**
     * @param messageBytesMax the size limit for one request
     * @param fallback serves the requests that are neither gRPC nor for the path of a method
     */
    public GrpcHandler(
            List<ServiceMethod> served,
            int messageBytesMax,
            AdmissionController admission,
            HttpHandler fallback) {

        this.admission = admission;
        this.fallback = fallback;
        for (ServiceMethod method : served) {
            routes.put(
                    '/' + method.name(),
                    new Route(
                            method,
                            AdmissionController.Kind.of(method.name()),
                            new RequestParser(method.requestPrototype(), messageBytesMax)));
        }
    }

    public boolean hasMethodAt(String path) {
        return routes.containsKey(path);
    }

    @Override
    public void handle(HttpExchange exchange) {
        Route route = routes.get(exchange.target());
        boolean isGrpc = GrpcHeaders.isGrpc(exchange.headers());
        if (route == null && isGrpc && exchange instanceof Http2Exchange) {
            String message = "unknown method %.128s".formatted(exchange.target());
            exchange.writeHeaders(unimplemented(message), true);
        } else if (route == null) {
            fallback.handle(exchange);
        } else if (!isGrpc) {
            exchange.respond(
                    HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE,
                    HttpExchange.TEXT,
                    "gRPC requires the content type application/grpc; the JSON API is at /v3/");
        } else if (!(exchange instanceof Http2Exchange stream)) {
            // Without TLS, browsers use HTTP/1.1. This keeps web pages away after DNS rebinding.
            exchange.respond(
                    HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED,
                    HttpExchange.TEXT,
                    "gRPC requires HTTP/2; the JSON API is at /v3/");
        } else if (!HttpMethod.POST.asciiName().contentEquals(exchange.headers().method())) {
            exchange.addResponseHeader(HttpHeaderNames.ALLOW, "POST");
            exchange.respond(HttpResponseStatus.METHOD_NOT_ALLOWED);
        } else {
            start(stream, route);
        }
    }

    @Override
    public void refuse(HttpExchange exchange) {
        if (exchange instanceof Http2Exchange && GrpcHeaders.isGrpc(exchange.headers())) {
            // After this read of the socket, which usually has the end of the request too.
            exchange.eventLoop().execute(() -> exchange.writeHeaders(TOO_MANY_REQUESTS, true));
        } else {
            fallback.refuse(exchange);
        }
    }

    private void start(Http2Exchange exchange, Route route) {
        String encoding = exchange.headers().get(GrpcHeaders.ENCODING, "").toString();
        Decompressor decompressor = encoding.equals("gzip") ? GZIP : null;
        if (decompressor == null && !encoding.isEmpty() && !encoding.equals("identity")) {
            String message =
                    "grpc: Decompressor is not installed for grpc-encoding \"%.64s\""
                            .formatted(encoding);
            exchange.writeHeaders(
                    unimplemented(message).add(GrpcHeaders.ACCEPT_ENCODING, "gzip"), true);
        } else if (!admission.tryAdmit(route.kind, exchange)) {
            exchange.markShed();
            // A client that gets a response before its request has ended resets its stream, and
            // too many resets would close its connection.
            exchange.body().skip(() -> exchange.writeHeaders(TOO_MANY_REQUESTS, true));
        } else {
            new GrpcCall(exchange, route.method, route.parser, decompressor).start();
        }
    }

    private static Http2Headers unimplemented(String message) {
        return GrpcHeaders.trailersOnly(Status.UNIMPLEMENTED.withDescription(message));
    }
}
