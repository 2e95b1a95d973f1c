package io.jangada.server.console;

import io.jangada.frontend.RequestSender;
import io.jangada.frontend.call.RequestHeaders;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.state.ConsoleSessions;
import io.jangada.web.SecurityHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Serves all paths under {@code /console}: the page, its files and its calls. */
public final class ConsoleRoutes implements RouteHandler {
    public static final String PATH = "/console";

    static final String API_PATH = PATH + "/api/";
    private static final String FILES_PATH = PATH + "/static/";

    private static final String SIGN_OUT_PATH = API_PATH + "auth/sign-out";

    /** Another origin can send it only after a CORS preflight, which the console never grants. */
    private static final String REQUIRED_HEADER = "jangada-console";

    private final ConsoleSessions sessions;
    private final ServerId self;
    private final StaticFiles files = new StaticFiles();
    private final RouteHandler api;

    ConsoleRoutes(RouteHandler api, ConsoleSessions sessions, ServerId self) {
        this.sessions = sessions;
        this.self = self;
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

    /**
     * Refuses other origins whatever {@code --cors} allows. A browser presents its certificate for
     * any page's request, so a call could otherwise act as the browser's user.
     */
    private void call(HttpExchange exchange, RequestTarget target) {
        exchange.addResponseHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
        if (RequestSender.of(exchange).isCrossOrigin()) {
            refuse(exchange, "the console accepts calls only from its own page");
        } else if (exchange.header(REQUIRED_HEADER) == null) {
            refuse(exchange, "a call of the console needs the header " + REQUIRED_HEADER);
        } else if (target.path().equals(SIGN_OUT_PATH)) {
            signOut(exchange);
        } else {
            api.handle(exchange, target);
        }
    }

    private static void refuse(HttpExchange exchange, String reason) {
        exchange.respond(HttpResponseStatus.FORBIDDEN, HttpExchange.TEXT, reason + "\n");
    }

    /** Needs neither a quorum nor current users, so it bypasses the checks of the API. */
    private void signOut(HttpExchange exchange) {
        String token = RequestHeaders.token(exchange.headers());
        if (token != null && sessions.close(self, token)) {
            exchange.respond(HttpResponseStatus.OK, HttpExchange.JSON, "{}");
        } else {
            exchange.respond(
                    HttpResponseStatus.CONFLICT,
                    HttpExchange.TEXT,
                    "only the member whose console has taken a login can end it\n");
        }
    }
}
