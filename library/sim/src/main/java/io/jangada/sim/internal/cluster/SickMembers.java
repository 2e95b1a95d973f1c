package io.jangada.sim.internal.cluster;

import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Gives one {@link GrayFailure} to the leader, then to a follower, and then to all members.
 * Consecutive seeds take the sicknesses in turn. If the scene has no faults of its own, a {@link
 * GrayFailureCheck} judges each episode.
 */
public final class SickMembers implements Extension {
    /** The members that an episode makes sick. */
    public enum Target {
        LEADER,
        FOLLOWER,
        ALL
    }

    private static final long SECOND = 1_000_000_000;
    private static final long POLL_NANOS = SECOND / 10;

    /** Longer than the longest limit on a stall, and the request timeout after it. */
    private static final long EPISODE_NANOS = 12 * SECOND;

    static final long RECOVERY_NANOS = 5 * SECOND;

    private final SimWorld<?> world;
    private final GrayFailure grayFailure;
    private final Choice choice;
    private final ArrayDeque<Target> targets = new ArrayDeque<>(List.of(Target.values()));
    private @Nullable GrayFailureCheck check;

    public SickMembers(SimWorld<?> world) {
        this.world = world;
        this.grayFailure = grayFailureOf(world.seed());
        this.choice = world.choice("sick members");
    }

    /** Every fourth round of seeds takes the large work and the pauses. */
    public static GrayFailure grayFailureOf(long seed) {
        List<GrayFailure> all = List.of(GrayFailure.values());
        int round = all.indexOf(GrayFailure.LARGE_COMMANDS);
        List<GrayFailure> drawn =
                Math.floorMod(seed, 4 * round) < 3 * round
                        ? all.subList(0, round)
                        : all.subList(round, all.size());
        return drawn.get(Math.floorMod(seed, drawn.size()));
    }

    /** The coverage counter of the episodes that were judged. */
    public static String label(GrayFailure grayFailure, Target target) {
        return "judged " + grayFailure + " of " + target;
    }

    @Override
    public void begin() {
        world.after(3 * world.electionTimeout(), this::awaitNext);
    }

    private boolean isUndisturbed() {
        return world.faults().isEmpty() && !world.setup().changes();
    }

    private void awaitNext() {
        if (targets.isEmpty() || world.now() + EPISODE_NANOS >= world.setup().troubled()) {
            return;
        }
        List<? extends SimHost<?>> leaders = world.leadingHosts();
        if (leaders.size() == 1
                && (!isUndisturbed()
                        || world.hosts().stream().allMatch(GrayFailureCheck::isReady))) {
            inflict(targets.remove(), leaders.getFirst());
            world.after(EPISODE_NANOS + RECOVERY_NANOS, this::awaitNext);
        } else {
            world.after(POLL_NANOS, this::awaitNext);
        }
    }

    private void inflict(Target target, SimHost<?> leader) {
        List<ServerId> others = world.peers(leader).stream().map(host -> host.id).toList();
        List<ServerId> sick =
                switch (others.isEmpty() ? Target.LEADER : target) {
                    case LEADER -> List.of(leader.id);
                    case FOLLOWER -> List.of(others.get(choice.below(others.size())));
                    case ALL -> world.hosts().stream().map(host -> host.id).toList();
                };
        long until = world.now() + EPISODE_NANOS;
        world.trace("!", grayFailure, "of", sick);
        for (SimWorld<?> group : world.hosted == null ? List.of(world) : world.hosted.groups()) {
            sick.forEach(id -> grayFailure.inflict(group, id, until));
        }
        if (isUndisturbed()) {
            world.count(label(grayFailure, target));
            check = new GrayFailureCheck(world, grayFailure, sick, until);
            check.poll();
        }
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        if (check != null) {
            check.onStep(host, step);
        }
    }
}
