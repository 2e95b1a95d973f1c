package io.jangada.spring;

import io.jangada.embedded.HostStatus;
import io.jangada.embedded.RaftHost;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

import java.util.SortedMap;

/** Reports the health of a host. It sends no message, and never blocks. */
final class RaftHostHealthIndicator implements HealthIndicator {
    private static final int GROUPS_SHOWN_MAX = 10;

    private final RaftHost<?> host;

    RaftHostHealthIndicator(RaftHost<?> host) {
        this.host = host;
    }

    @Override
    public Health health() {
        HostStatus status = host.status();
        Health.Builder health = Health.status(statusOf(status));
        if (!status.isHealthy()) {
            health.withDetail("reason", status.reason());
        }
        health.withDetail("host", host.address())
                .withDetail("groups", status.groupCount())
                .withDetail("leaders", status.leaderCount())
                .withDetail("draining", status.isDraining());
        addGroups(health, "failed", status.failedGroups());
        addGroups(health, "missing", status.missingGroups());
        addGroups(health, "leaderless", status.leaderlessGroups());
        addGroups(health, "degraded", status.degradedGroups());
        return health.build();
    }

    private static Status statusOf(HostStatus status) {
        if (status.isReady()) {
            return status.isHealthy() ? Status.UP : RaftHealthIndicator.DEGRADED;
        }
        return status.failedGroups().isEmpty() ? Status.OUT_OF_SERVICE : Status.DOWN;
    }

    private static void addGroups(
            Health.Builder health, String state, SortedMap<Long, String> reasons) {
        health.withDetail(state, reasons.size());
        if (!reasons.isEmpty()) {
            health.withDetail(
                    state + "Groups",
                    reasons.entrySet().stream()
                            .limit(GROUPS_SHOWN_MAX)
                            .map(group -> group.getKey() + ": " + group.getValue())
                            .toList());
        }
    }
}
