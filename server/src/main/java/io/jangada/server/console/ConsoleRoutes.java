package io.jangada.server.console;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.web.SecurityHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Serves all paths under {@code /console}: the page, its files and its calls. */
public final class ConsoleRoutes implements RouteHandler {
    public static final String PATH = "/console";

    static final String API_PATH = PATH + "/api/";
    private static final String FILES_PATH = PATH + "/static/";

    private final StaticFiles files = new StaticFiles();
    private final RouteHandler api;

    ConsoleRoutes(RouteHandler api) {
        this.api = api;
    }

    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        SecurityHeaders.forEach(exchange::addResponseHeader);
        String path = target.path();
        if (path.startsWith(API_PATH)) {
            call(exchange, target);
        } else if (path.startsWith(FILES_PATH)) {
            files.serve(exchange, path.substring(FILES_PATH.length()));
        } else if (path.equals(PATH) || path.equals(PATH + "/")) {
            files.serve(exchange, "console/index.html");
        } else {
            exchange.respond(HttpResponseStatus.NOT_FOUND);
        }
    }

    private void call(HttpExchange exchange, RequestTarget target) {
        exchange.addResponseHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
        String refusal = SameOriginGuard.check(exchange);
        if (refusal == null) {
            api.handle(exchange, target);
        } else {
            exchange.respond(HttpResponseStatus.FORBIDDEN, HttpExchange.TEXT, refusal + "\n");
        }
    }
}
