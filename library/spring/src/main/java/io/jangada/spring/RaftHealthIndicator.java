package io.jangada.spring;

import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftStatus;
import io.jangada.node.Readiness;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

import java.util.Locale;

/** Reports the member's readiness. It sends no message, and never blocks. */
final class RaftHealthIndicator implements HealthIndicator {
    /** Ready, but not healthy. Boot answers a status of the application's own with HTTP 200. */
    static final Status DEGRADED = new Status("DEGRADED");

    private final RaftNode<?> node;

    RaftHealthIndicator(RaftNode<?> node) {
        this.node = node;
    }

    @Override
    public Health health() {
        RaftStatus status = node.status();
        Health.Builder health =
                healthOf(status.readiness())
                        .withDetail("cluster", node.cluster())
                        .withDetail("member", status.id())
                        .withDetail("term", status.term())
                        .withDetail("appliedIndex", status.appliedIndex());
        if (status.isReady() && status.isDiskFull()) {
            health.status(DEGRADED).withDetail("reason", "its disk is full");
        }
        status.leader().ifPresent(leader -> health.withDetail("leader", leader));
        return health.build();
    }

    static Health.Builder healthOf(Readiness readiness) {
        if (readiness.isReady()) {
            return Health.up();
        }
        boolean needsOperator =
                readiness.cause().equals(Readiness.Cause.STOPPED)
                        || readiness.cause().equals(Readiness.Cause.REFUSED);
        Health.Builder health =
                (needsOperator ? Health.down() : Health.outOfService())
                        .withDetail("reason", readiness.reason());
        readiness
                .stage()
                .ifPresent(stage ->
                        health.withDetail("stage", stage.toString().toLowerCase(Locale.ROOT)));
        return health;
    }
}
