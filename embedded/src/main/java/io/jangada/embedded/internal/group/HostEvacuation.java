package io.jangada.embedded.internal.group;

import io.jangada.embedded.GroupProgress;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Moves or replaces all replicas of one host. It keeps no state, so a repeated call continues from
 * the groups' memberships. It never blocks.
 *
 * @param executor runs the application's callbacks
 */
public record HostEvacuation(GroupCoordinator coordinator, Executor executor) {
    /** Each may copy a large state. */
    private static final int MOVES_MAX = 16;

    public CompletableFuture<Void> evacuate(
            String from, List<String> targets, GroupProgress progress) {
        return relocateAll(new GroupJob("the evacuation", progress, executor), from, targets);
    }

    public CompletableFuture<Void> refill(String host, GroupProgress progress) {
        return relocateAll(new GroupJob("the refill", progress, executor), host, List.of(host));
    }

    private CompletableFuture<Void> relocateAll(GroupJob job, String from, List<String> targets) {
        return HostCensus.run(coordinator.calls(), from, targets)
                .thenCompose(witnesses ->
                        job.run(
                                witnesses.keySet(),
                                MOVES_MAX,
                                group ->
                                        coordinator.relocate(
                                                group,
                                                List.copyOf(
                                                        Objects.requireNonNull(
                                                                witnesses.get(group))),
                                                from,
                                                inOrderFor(group, targets))));
    }

    /** Spreads the groups evenly, and gives a repeated call the same order. */
    private static List<String> inOrderFor(long group, List<String> targets) {
        return targets.stream()
                .sorted(
                        Comparator.comparingInt(
                                target -> HostLeadership.priority(group, target.hashCode())))
                .toList();
    }
}
