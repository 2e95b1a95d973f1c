package io.jangada.server.gateway;

import com.linecorp.armeria.common.Cookie;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.websocket.WebSocket;
import com.linecorp.armeria.common.websocket.WebSocketFrame;
import com.linecorp.armeria.common.websocket.WebSocketWriter;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.websocket.WebSocketService;

import io.grpc.Metadata;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

import java.util.concurrent.CompletableFuture;

/**
 * Serves the gateway's paths over WebSocket. Each request and each response is one message, and
 * closing the socket ends the call.
 *
 * <p>Browsers cannot set an authorization header on a WebSocket. As with etcd, a page passes its
 * token as the subprotocol after {@code Bearer}, or in a cookie.
 */
public final class WebSocketGateway {
    private static final String BEARER = "Bearer";

    private final JsonGateway gateway;

    private WebSocketGateway(JsonGateway gateway) {
        this.gateway = gateway;
    }

    /**
     * Returns a service that handles WebSocket upgrades and passes all other requests to {@code
     * gateway}.
     */
    static HttpService withFallback(JsonGateway gateway, int frameBytesMax) {
        // Armeria's own fallback service would end each call at once: it copies a timeout of 0
        // without treating it as no timeout.
        return WebSocketService.builder(new WebSocketGateway(gateway)::open)
                .subprotocols(BEARER)
                .allowedOrigin(_ -> true)
                .maxFramePayloadLength(frameBytesMax)
                .build()
                .decorate((sockets, call, request) ->
                        isUpgradeRequest(request)
                                ? sockets.serve(call, withOrigin(request))
                                : gateway.serve(call, request));
    }

    /** Returns whether a request asks for a WebSocket upgrade. */
    public static boolean isUpgradeRequest(HttpRequest request) {
        return request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_VERSION);
    }

    /** Adds an Origin header if there is none. Only browsers send one, but Armeria requires it. */
    private static HttpRequest withOrigin(HttpRequest request) {
        RequestHeaders headers = request.headers();
        return headers.contains(HttpHeaderNames.ORIGIN)
                ? request
                : request.withHeaders(
                        headers.toBuilder().set(HttpHeaderNames.ORIGIN, "null").build());
    }

    private WebSocket open(ServiceRequestContext call, WebSocket in) {
        WebSocketWriter out = WebSocket.streaming();
        JsonRequestReader reader =
                gateway.startCall(
                        call,
                        metadata(call.request().headers()),
                        JsonResponseSink.forWebSocket(out));
        if (reader == null) {
            boolean _ =
                    out.tryWrite(JsonErrors.body(Status.NOT_FOUND.withDescription("Not Found")));
            out.close();
            CompletableFuture<?> _ = in.subscribe(); // discard the input
        } else {
            in.subscribe(new FrameSubscriber(reader, out), call.eventLoop());
        }
        return out;
    }

    private static Metadata metadata(RequestHeaders headers) {
        Metadata metadata = JsonGateway.newGatewayMetadata(headers);
        String token = token(headers);
        if (token != null) {
            metadata.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        return metadata;
    }

    private static @Nullable String token(RequestHeaders headers) {
        for (Cookie cookie : headers.cookies()) {
            if (cookie.name().equals("token")) {
                return cookie.value();
            }
        }
        String protocols = headers.get(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
        return protocols != null && protocols.startsWith(BEARER + ",")
                ? protocols.substring(BEARER.length() + 1).strip()
                : headers.get(HttpHeaderNames.AUTHORIZATION);
    }

    private record FrameSubscriber(JsonRequestReader reader, WebSocketWriter out)
            implements Subscriber<WebSocketFrame> {
        @Override
        public void onSubscribe(Subscription frames) {
            reader.subscribe(frames);
        }

        @Override
        public void onNext(WebSocketFrame frame) {
            switch (frame.type()) {
                case TEXT, BINARY, CONTINUATION -> {
                    if (frame.isFinalFragment()) {
                        reader.addLast(frame.array());
                    } else {
                        reader.add(frame.array());
                    }
                }
                case PING -> {
                    out.writePong(frame.array());
                    var _ = out.whenConsumed().thenRun(reader::readMore);
                }
                case PONG, CLOSE -> reader.readMore();
            }
        }

        @Override
        public void onComplete() {
            reader.cancel();
            out.close();
        }

        @Override
        public void onError(Throwable cause) {
            reader.cancel();
            out.close();
        }
    }
}
