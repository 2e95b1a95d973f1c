package io.jangada.frontend.http;

import io.netty.handler.codec.http.HttpResponseStatus;

/** Serves requests. Called on an event loop, which it must not block. */
public interface HttpHandler {
    /** Starts to serve a request whose headers have arrived. */
    void handle(HttpExchange exchange);

    /** Responds at once to a request that the member has no memory for. The body is etcd's. */
    default void refuse(HttpExchange exchange) {
        exchange.respond(
                HttpResponseStatus.TOO_MANY_REQUESTS,
                HttpExchange.JSON,
                "{\"error\":\"%1$s\",\"message\":\"%1$s\",\"code\":8}"
                        .formatted("etcdserver: too many requests"));
    }
}
