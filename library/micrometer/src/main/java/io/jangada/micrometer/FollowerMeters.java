package io.jangada.micrometer;

import io.jangada.node.FollowerStatus;
import io.jangada.node.Node;
import io.jangada.raft.ServerId;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The gauges of each follower, which exist while the member leads that follower. Thread-safe. */
final class FollowerMeters {
    private record Definition(
            String name,
            @Nullable String unit,
            String description,
            ToDoubleFunction<FollowerStatus> value) {}

    private static final List<Definition> GAUGES =
            List.of(
                    new Definition(
                            "jangada.follower.lag",
                            "entries",
                            "Entries of the leader's log that the follower has not acknowledged",
                            follower -> (double) follower.lag()),
                    new Definition(
                            "jangada.follower.apply.lag",
                            "entries",
                            "Committed entries that the follower has not applied; NaN if it has not"
                                    + " reported",
                            follower ->
                                    follower.appliedLag().stream()
                                            .asDoubleStream()
                                            .findAny()
                                            .orElse(Double.NaN)),
                    new Definition(
                            "jangada.follower.responsive",
                            null,
                            "1 if the follower has responded within an election timeout",
                            follower -> follower.isResponsive() ? 1 : 0),
                    new Definition(
                            "jangada.follower.voter",
                            null,
                            "1 for a voter, 0 for a learner",
                            follower -> follower.isVoter() ? 1 : 0));

    private final Node<?> node;
    private final MeterRegistry registry;
    private final Tags tags;
    private final Map<ServerId, List<Meter>> registered = new HashMap<>();
    private boolean closed;

    FollowerMeters(Node<?> node, MeterRegistry registry, Tags tags) {
        this.node = node;
        this.registry = registry;
        this.tags = tags;
    }

    /** Adds the gauges of new followers, and removes those of former ones. */
    synchronized void update() {
        List<ServerId> current =
                closed ? List.of() : node.followers().stream().map(FollowerStatus::id).toList();
        registered.forEach((id, meters) -> {
            if (!current.contains(id)) {
                meters.forEach(registry::remove);
            }
        });
        registered.keySet().retainAll(current);
        for (ServerId id : current) {
            List<Meter> meters = registered.computeIfAbsent(id, key -> new ArrayList<>());
            while (meters.size() < GAUGES.size()) { // Continues where a failed update ended.
                meters.add(register(GAUGES.get(meters.size()), id));
            }
        }
    }

    private Meter register(Definition gauge, ServerId id) {
        return Gauge.builder(gauge.name(), node, member -> read(member, id, gauge.value()))
                .description(gauge.description())
                .baseUnit(gauge.unit())
                .tags(tags)
                .tag("follower", Long.toString(id.value()))
                .register(registry);
    }

    /** Returns NaN for a former follower whose gauges are not removed yet. */
    private static double read(Node<?> node, ServerId id, ToDoubleFunction<FollowerStatus> value) {
        return node.followers().stream()
                .filter(follower -> follower.id().equals(id))
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    /** Removes all gauges for good. */
    synchronized void close() {
        closed = true;
        update();
    }
}
