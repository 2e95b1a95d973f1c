package io.jangada.server.audit;

import io.grpc.Status;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RefusalListener;
import io.jangada.frontend.http.RequestTarget;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Headers;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Objects;
import java.util.function.Function;

import javax.net.ssl.SSLSession;

/**
 * Writes the lines of what the client ports refuse before a call begins. A line names a method, and
 * never a path or a header, since those may hold a token.
 *
 * @param methodAt returns the name of the method at a path, or null if there is none
 */
public record RefusalAuditor(AuditLog log, Function<String, @Nullable String> methodAt)
        implements RefusalListener {
    private static final String OTHER_KIND = "connection";

    @Override
    public void onResponse(HttpExchange exchange, Http2Headers response) {
        int grpcCode = response.getInt("grpc-status", 0);
        CharSequence http = response.status();
        // 503 is how a health check says "not ready".
        if (grpcCode == 0
                && (http == null || !(http.charAt(0) == '4' || "505".contentEquals(http)))) {
            return;
        }
        log.add(
                AuditQueue.Lane.REFUSALS,
                () -> {
                    if (grpcCode == 0) {
                        HttpResponseStatus status =
                                HttpResponseStatus.parseLine(Objects.requireNonNull(http));
                        return line(exchange, exchange.jsonTransport())
                                .add("outcome", "refused")
                                .add("error", "HTTP " + status);
                    }
                    Status status =
                            Status.fromCodeValue(grpcCode)
                                    .withDescription(String.valueOf(response.get("grpc-message")));
                    return line(exchange, "grpc").addOutcome("refused", status);
                });
    }

    private AuditLine line(HttpExchange exchange, String transport) {
        RequestTarget target = RequestTarget.parse(exchange.target());
        String method = target == null ? null : methodAt.apply(target.path());
        return (method == null ? new AuditLine(OTHER_KIND) : new AuditLine(MethodKind.of(method)))
                .addClient("", exchange.sslSession(), exchange.clientAddress())
                .add("transport", transport)
                .add("operation", method);
    }

    @Override
    public void onRejected(InetAddress client, @Nullable SSLSession session, String reason) {
        log.add(
                AuditQueue.Lane.REFUSALS,
                () ->
                        new AuditLine(OTHER_KIND)
                                .addClient("", session, client)
                                .add("outcome", "refused")
                                .add("error", reason));
    }
}
