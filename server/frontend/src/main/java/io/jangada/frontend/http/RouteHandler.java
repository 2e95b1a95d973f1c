package io.jangada.frontend.http;

/** Serves the requests for some paths. Called on an event loop, which it must not block. */
public interface RouteHandler {
    void handle(HttpExchange exchange, RequestTarget target);
}
