package io.jangada.server.monitor;

import io.grpc.StatusRuntimeException;
import io.jangada.frontend.RequestSender;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.maintenance.StopAdvisor;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Serves {@code /can-stop}, about this member or the one in the parameter {@code member}. A check
 * makes every voter write, so the sender needs the credentials that the API asks for, on any port.
 *
 * @param admit returns the request's caller, or throws the status of its refusal
 * @param needsCertificate whether the API serves only clients with a certificate
 */
public record CanStopEndpoint(
        StopAdvisor advisor, Function<HttpExchange, Caller> admit, boolean needsCertificate)
        implements RouteHandler {
    private static final String MEMBER = "member";
    private static final Pattern ID = Pattern.compile("(?!0+$)\\p{XDigit}{1,16}");

    @Override
    public void handle(HttpExchange exchange, RequestTarget target) {
        List<String> ids =
                target.query()
                        .getOrDefault(
                                MEMBER, List.of(advisor.executor().replica().self().toString()));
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
        if (RequestSender.of(exchange).mayBeLink()) {
            refuse(exchange, HttpResponseStatus.FORBIDDEN, "a web page cannot ask for it");
        } else if (needsCertificate && exchange.sslSession() == null) {
            refuse(exchange, HttpResponseStatus.FORBIDDEN, "it needs a client certificate");
        } else {
            try {
                ask(exchange, new ServerId(Long.parseUnsignedLong(ids.getFirst(), 16)));
            } catch (StatusRuntimeException refused) {
                refuse(
                        exchange,
                        HttpResponseStatus.UNAUTHORIZED,
                        "it needs a login (" + refused.getStatus().getDescription() + ")");
            }
        }
    }

    private static void refuse(HttpExchange exchange, HttpResponseStatus status, String reason) {
        exchange.respond(
                status,
                HttpExchange.TEXT,
                "this check writes to the log, so %s; use \"jangada member can-stop\"\n"
                        .formatted(reason));
    }

    private void ask(HttpExchange exchange, ServerId member) {
        CompletableFuture<?> _ =
                advisor.ask(admit.apply(exchange), member)
                        .thenAccept(answer ->
                                exchange.respond(
                                        answer.allowed()
                                                ? HttpResponseStatus.OK
                                                : HttpResponseStatus.SERVICE_UNAVAILABLE,
                                        HttpExchange.TEXT,
                                        answer.explanation() + "\n"));
    }
}
