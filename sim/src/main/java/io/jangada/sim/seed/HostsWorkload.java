package io.jangada.sim.seed;

import io.jangada.kv.Result;
import io.jangada.sim.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.HostedGroups;
import io.jangada.sim.load.IntermittentLoad;
import io.jangada.sim.world.Features;
import io.jangada.sim.world.Setup;
import io.jangada.sim.world.Setups;
import io.jangada.sim.world.Variant;
import io.jangada.sim.world.World;

import java.util.List;

/** Builds a run in which each machine of a scene is a host of three groups. */
final class HostsWorkload {
    private static final long SECOND = 1_000_000_000;

    private HostsWorkload() {}

    /** Returns the first group, whose run includes the others. */
    static World<Result> world(Scene scene) {
        return world(scene, Variant.LOG_DAMAGE);
    }

    /** Like {@link #world(Scene)}, with this variant for the second group. */
    static World<Result> world(Scene scene, Variant second) {
        HostedGroups hosts = new HostedGroups();
        World<Result> first = group(scene, scene.seed(), 6 * SECOND, hosts);
        Scene light = scene.withClients(Math.min(2, scene.load().clients()));
        World<Result> damaged = group(light, seedOf(scene, 1), 15 * SECOND, hosts);
        World<Result> stuck = group(light, seedOf(scene, 2), 30 * SECOND, hosts);
        Features.of(first).alwaysUseLeases();
        Features.of(damaged).vary(second);
        Features.of(stuck).keepOnHeap();
        Features.of(first).shareHosts(hosts, List.of(damaged, stuck));
        return first;
    }

    private static long seedOf(Scene scene, int group) {
        return KeyedRandom.of(scene.seed(), "group", group).bits();
    }

    private static World<Result> group(
            Scene scene, long seed, long restNanosMax, HostedGroups hosts) {
        Setup setup = Setups.withSmallChunks(scene.setup());
        return new World<>(
                seed,
                setup,
                scene.troubles(),
                new IntermittentLoad(
                        scene.load(), setup.troubled(), restNanosMax, hosts::hasSettled));
    }
}
