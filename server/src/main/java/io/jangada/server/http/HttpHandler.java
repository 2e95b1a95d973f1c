package io.jangada.server.http;

/** Serves requests. Called on an event loop, which it must not block. */
public interface HttpHandler {
    /** Starts to serve a request whose headers have arrived. */
    void handle(HttpExchange exchange);
}
