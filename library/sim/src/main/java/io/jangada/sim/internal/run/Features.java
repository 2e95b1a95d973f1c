package io.jangada.sim.internal.run;

import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.HostedGroups;
import io.jangada.sim.internal.cluster.MachineStorage;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.cluster.StoreWorkload;
import io.jangada.sim.internal.extension.DurableMachines;
import io.jangada.sim.internal.extension.FailoverEnvironment;
import io.jangada.sim.internal.extension.ProgressCheck;
import io.jangada.sim.internal.extension.ReadinessCheck;
import io.jangada.sim.internal.world.HealingGoal;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * What a run was asked to have, and the {@link Extension}s that follow from it.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class Features<R> {
    /** The share of runs in memory, where {@link Variant#alsoRunsInMemory}. */
    private static final double IN_MEMORY = 0.4;

    private final SimWorld<R> world;
    private boolean inMemory;
    final Set<Variant> variants = EnumSet.noneOf(Variant.class);
    private boolean alwaysUsesLeases;
    @Nullable Function<MachineStorage.Host, MachineStorage<R>> storage;

    Features(SimWorld<R> world) {
        this.world = world;
    }

    /** Returns the features of a world that has not run yet. */
    public static <R> Features<R> of(ConfiguredWorld<R> world) {
        return world.features();
    }

    /** Adds a variant, and draws whether the store stays in memory. */
    public void vary(Variant variant) {
        variants.add(variant);
        inMemory = variant.alsoRunsInMemory() && world.choice("heap").happens(IN_MEMORY);
    }

    /** Runs {@link Workload#machine} also for a {@link StoreWorkload}. */
    public void keepInMemory() {
        inMemory = true;
    }

    /** Lets clients make lease reads throughout. Otherwise only one seed of three does. */
    public void alwaysUseLeases() {
        alwaysUsesLeases = true;
    }

    /** Runs {@code others} as further groups on this world's machines. Configure them before. */
    public void shareHosts(HostedGroups hosts, List<ConfiguredWorld<R>> others) {
        hosts.add(world);
        for (ConfiguredWorld<R> other : others) {
            hosts.add(other.state());
            other.features().install();
        }
    }

    SessionTableCheck checkSessions() {
        if (world.find(SessionTableCheck.class).isEmpty()) {
            world.add(new SessionTableCheck(world));
        }
        return world.find(SessionTableCheck.class).orElseThrow();
    }

    /** Adds the extensions to the world. A variant may look up those before it. */
    void install() {

        checkSessions();
        if (world.workload() instanceof StoreWorkload<R> store) {
            store.enableSessions();
            if (variants.contains(Variant.COMPACTION_WATCH)) {
                store.watchEachCompaction();
            }
            HealingGoal timers = store.enableTimers(world.choice("server timers"));
            if (timers != null) {
                world.addHealingGoal(timers);
            }
            if (storage == null && !inMemory) {
                storage = store::onEngine;
            }
        }

        world.add(world.handshakes());
        if (storage != null) {
            world.add(new DurableMachines<>(world, storage));
        }
        world.add(new FailoverEnvironment(world, alwaysUsesLeases));
        world.add(new ProgressCheck(world));
        world.add(new ReadinessCheck(world));
        for (Variant variant : variants) {
            world.coverage().count(variant.label());
            world.add(variant.extension(world));
        }
    }
}
