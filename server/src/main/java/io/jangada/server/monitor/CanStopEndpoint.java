package io.jangada.server.monitor;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.maintenance.StopAdvisor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Serves {@code /can-stop}, about this member or the one in the parameter {@code member}. Like the
 * health checks it needs no login.
 *
 * @param showsNames false if the member list needs a login
 */
public record CanStopEndpoint(StopAdvisor advisor, ServerId self, boolean showsNames)
        implements RouteHandler {
    private static final String MEMBER = "member";
    private static final Pattern ID = Pattern.compile("(?!0+$)\\p{XDigit}{1,16}");

    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        List<String> ids = target.query().getOrDefault(MEMBER, List.of(self.toString()));
        // After a misspelled parameter, a yes would be about another member than the caller thinks.
        if (!target.query().keySet().stream().allMatch(MEMBER::equals)
                || ids.size() != 1
                || !ID.matcher(ids.getFirst()).matches()) {
            exchange.respond(
                    HttpResponseStatus.BAD_REQUEST,
                    HttpExchange.TEXT,
                    "the only parameter is member=ID, with one hexadecimal ID as in \"member"
                            + " list\"\n");
            return;
        }
        exchange.addResponseHeader(HttpHeaderNames.CACHE_CONTROL, "no-store");
        CompletableFuture<?> _ =
                advisor.ask(new ServerId(Long.parseUnsignedLong(ids.getFirst(), 16)), showsNames)
                        .thenAccept(answer ->
                                exchange.respond(
                                        answer.allowed()
                                                ? HttpResponseStatus.OK
                                                : HttpResponseStatus.SERVICE_UNAVAILABLE,
                                        HttpExchange.TEXT,
                                        answer.explanation() + "\n"));
    }
}
