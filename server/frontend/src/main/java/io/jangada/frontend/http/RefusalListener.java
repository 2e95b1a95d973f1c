package io.jangada.frontend.http;

import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;

import javax.net.ssl.SSLSession;

/**
 * Learns of the requests and connections that a server turns away before a service's call begins.
 * Called on an event loop, which it must not block.
 */
public interface RefusalListener {
    RefusalListener NONE = new RefusalListener() {};

    /** A request that started no call gets these headers, which need not be an error. */
    default void onResponse(HttpExchange exchange, Http2Headers response) {}

    /**
     * A connection, a stream or a WebSocket is closed without a response.
     *
     * @param reason a constant text, with nothing of what the client has sent
     */
    default void onRejected(InetAddress client, @Nullable SSLSession session, String reason) {}
}
