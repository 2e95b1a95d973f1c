package io.jangada.server.monitor;

import com.google.gson.JsonObject;

import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.http.RequestTarget;
import io.jangada.frontend.http.RouteHandler;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Readiness;
import io.jangada.node.Reason;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.MemberHealth;
import io.jangada.server.etcd.state.ReadinessText;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.metrics.PrometheusWriter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Serves the HTTP endpoints {@code /health}, {@code /livez}, {@code /readyz}, {@code /can-stop},
 * {@code /version} and {@code /metrics}. All but {@code /metrics} accept only GET.
 */
public record HealthEndpoints(Replica replica, MemberMetrics metrics, RouteHandler canStop) {
    private static final String LINEARIZABLE_READ = "linearizable_read";
    private static final String NON_LEARNER = "non_learner";
    private static final String SERIALIZABLE_READ = "serializable_read";
    private static final String DATA_CORRUPTION = "data_corruption";
    private static final String READYZ = "readyz";
    private static final List<String> LIVENESS_CHECKS = List.of(SERIALIZABLE_READ);
    private static final List<String> READINESS_CHECKS =
            List.of(DATA_CORRUPTION, SERIALIZABLE_READ, LINEARIZABLE_READ, NON_LEARNER);

    /** Returns the endpoints by path. */
    public Map<String, RouteHandler> routes() {
        Map<String, RouteHandler> routes = new HashMap<>();
        routes.put("/health", getOnly(this::health));
        routes.put("/can-stop", getOnly(canStop));
        routes.put("/version", getOnly((exchange, _) -> version(exchange)));
        // Any method is accepted, as in etcd.
        routes.put("/metrics", (exchange, _) -> scrape(exchange));
        for (Map.Entry<String, List<String>> path :
                Map.of("livez", LIVENESS_CHECKS, READYZ, READINESS_CHECKS).entrySet()) {
            String probe = path.getKey();
            routes.put("/" + probe, checks(probe, path.getValue()));
            for (String check : path.getValue()) {
                routes.put("/" + probe + "/" + check, checks(probe, List.of(check)));
            }
        }
        return routes;
    }

    private static RouteHandler getOnly(RouteHandler handler) {
        return (exchange, target) -> {
            if (exchange.method().equals("GET")) {
                handler.handle(exchange, target);
            } else {
                exchange.addResponseHeader(HttpHeaderNames.ALLOW, "GET");
                exchange.respond(
                        HttpResponseStatus.METHOD_NOT_ALLOWED,
                        HttpExchange.TEXT,
                        "Method Not Allowed\n");
            }
        };
    }

    /**
     * Shows {@link MemberHealth}, and confirms it with a linearizable read. With {@code
     * serializable=true}, only the alarms count.
     */
    private void health(HttpExchange exchange, RequestTarget target) {
        MemberHealth health = replica.health();
        List<String> excluded = target.parameter("exclude");
        Optional<String> alarm =
                health.alarms().stream().filter(each -> !excluded.contains(each)).findFirst();
        String unready = health.describeUnready();
        if (alarm.isPresent()) {
            respondHealth(exchange, "ALARM " + alarm.get());
        } else if (target.parameter("serializable").indexOf("true") == 0) {
            respondHealth(exchange, "");
        } else if (health.readiness().cause() == Readiness.Cause.NO_LEADER) {
            respondHealth(exchange, "RAFT NO LEADER");
        } else if (unready != null) {
            respondHealth(exchange, "NOT READY: " + unready);
        } else {
            afterRead(readError ->
                    respondHealth(exchange, readError == null ? "" : "RANGE ERROR:" + readError));
        }
    }

    private void respondHealth(HttpExchange exchange, String reason) {
        replica.counters().recordHealth(reason.isEmpty());
        JsonObject body = new JsonObject();
        body.addProperty("health", String.valueOf(reason.isEmpty()));
        body.addProperty("reason", reason);
        String stage =
                reason.isEmpty() ? null : ReadinessText.stageOf(replica.serving().readiness());
        if (stage != null) {
            body.addProperty("stage", stage);
        }
        exchange.respond(
                reason.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                HttpExchange.JSON,
                body.toString());
    }

    private void version(HttpExchange exchange) {
        exchange.respond(HttpResponseStatus.OK, HttpExchange.JSON, ReportedVersions.JSON);
    }

    private void scrape(HttpExchange exchange) {
        Runnable respond =
                () -> {
                    if (!exchange.hasEnded()) {
                        metrics(exchange);
                    }
                };
        CompletableFuture<?> _ =
                metrics.store().refresh().thenRun(() -> exchange.eventLoop().execute(respond));
    }

    private void metrics(HttpExchange exchange) {
        String text = metrics.render();
        if (exchange.reserveResponseOrRetry(text.length(), () -> metrics(exchange))) {
            exchange.respond(HttpResponseStatus.OK, PrometheusWriter.CONTENT_TYPE, text);
        }
    }

    private RouteHandler checks(String probe, List<String> names) {
        return getOnly((exchange, target) -> {
            List<String> excluded = target.parameter("exclude");
            List<String> wanted = names.stream().filter(name -> !excluded.contains(name)).toList();
            boolean verbose = target.query().containsKey("verbose");
            if (wanted.contains(LINEARIZABLE_READ)) {
                afterRead(readError -> respondChecks(exchange, probe, wanted, verbose, readError));
            } else {
                respondChecks(exchange, probe, wanted, verbose, null);
            }
        });
    }

    private void respondChecks(
            HttpExchange exchange,
            String probe,
            List<String> names,
            boolean verbose,
            @Nullable String readError) {
        StringBuilder text = new StringBuilder();
        MemberHealth health = replica.health();
        boolean healthy = true;
        for (String name : names) {
            String failure = failure(health, probe, name, readError);
            healthy &= failure == null;
            replica.counters().recordHealthCheck(probe, name, failure == null);
            text.append(
                    failure == null
                            ? "[+]" + name + " ok\n"
                            : "[-]" + name + " failed: " + failure + "\n");
        }
        if (healthy) {
            exchange.respond(
                    HttpResponseStatus.OK, HttpExchange.TEXT, (verbose ? text : "") + "ok\n");
        } else {
            exchange.respond(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT, text.toString());
        }
    }

    private @Nullable String failure(
            MemberHealth health, String probe, String name, @Nullable String readError) {
        return switch (name) {
            case LINEARIZABLE_READ -> readError;
            // A member that is catching up is alive: restarting it would only set it back.
            case SERIALIZABLE_READ ->
                    probe.equals(READYZ) && !health.readable() ? health.describeUnready() : null;
            case DATA_CORRUPTION ->
                    health.alarms().contains(MemberHealth.CORRUPT)
                            ? "alarm activated: CORRUPT"
                            : null;
            case NON_LEARNER ->
                    replica.memberView().isLearner(replica.self())
                            ? "not supported for learner"
                            : null;
            default -> throw new IllegalArgumentException("there is no check named " + name);
        };
    }

    /**
     * Calls {@code handler} with why a linearizable read fails, or with null. The read waits out an
     * election.
     */
    private void afterRead(Consumer<@Nullable String> handler) {
        MemberHealth health = replica.health();
        String unready = health.describeUnready();
        if (unready != null && !health.electing()) {
            handler.accept(unready);
            return;
        }
        replica.read(outcome ->
                handler.accept(
                        switch (outcome) {
                            case ReadOutcome.Ready _ -> null;
                            case ReadOutcome.Refused(Reason why) -> describeFailedRead(why);
                        }));
    }

    /** A stall that is found while a read waits also ends that read. */
    private String describeFailedRead(Reason why) {
        Readiness state = replica.serving().readiness();
        return state.stage().isPresent() ? ReadinessText.describe(state) : EtcdError.of(why).text();
    }
}
