package io.jangada.frontend;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.HttpHandler;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.Map;

/**
 * Passes each request that the guard admits to the handler of its path. A route that ends in {@code
 * /*} covers all paths below one top-level folder.
 */
public record Router(BrowserGuard guard, Map<String, RouteHandler> routes) implements HttpHandler {
    @Override
    public void handle(HttpExchange exchange) {
        BrowserGuard.Refusal refusal = guard.check(RequestSender.of(exchange));
        if (refusal != null) {
            exchange.addResponseHeader("cross-origin-resource-policy", "same-origin");
            exchange.respond(refusal.status(), HttpExchange.TEXT, refusal.text());
            return;
        }
        RequestTarget target = RequestTarget.parse(exchange.target());
        if (target == null) {
            exchange.respond(
                    HttpResponseStatus.BAD_REQUEST,
                    HttpExchange.TEXT,
                    "the path or the query of this request is malformed\n");
            return;
        }
        String path = target.path();
        String folder = path.substring(0, path.indexOf('/', 1) + 1);
        RouteHandler route = routes.getOrDefault(path, routes.get(folder + '*'));
        if (route == null) {
            exchange.respond(HttpResponseStatus.NOT_FOUND);
        } else {
            route.handle(exchange, target);
        }
    }
}
