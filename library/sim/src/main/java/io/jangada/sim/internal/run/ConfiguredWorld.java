package io.jangada.sim.internal.run;

import io.jangada.node.Config;
import io.jangada.sim.internal.cluster.MachineStorage;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.HealingGoal;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.internal.world.Witness;
import io.jangada.sim.world.Workload;
import io.jangada.sim.world.World;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A {@link World}, with the settings that only Jangada's own workloads use.
 *
 * <p>Its members are those that {@link io.jangada.node.Node} runs, and allow {@link
 * io.jangada.node.ClusterVersion#LATEST}.
 *
 * @param <R> the result type of the state machine
 */
public final class ConfiguredWorld<R> implements World<R> {

    private final SimWorld<R> world;
    private final Features<R> features;

    /**
     * Creates a simulation that has not run yet.
     *
     * @param faults the faults to inject, in order of time
     */
    public ConfiguredWorld(long seed, Setup setup, List<Fault> faults, Workload<R> workload) {
        this.world = new SimWorld<>(seed, setup, faults, workload);
        this.features = new Features<>(world);
    }

    /** Passes one line to {@code reader} for each event of the run. Returns this object. */
    @Override
    public ConfiguredWorld<R> withTrace(Consumer<String> reader) {
        world.traceSink = reader;
        return this;
    }

    /**
     * Reports the inputs and outputs of every member's core to {@code other}. Returns this object.
     */
    public ConfiguredWorld<R> withWitness(Witness other) {
        world.witness = other;
        return this;
    }

    /**
     * Upgrades the members one by one during the fault phase, from the last release to this one.
     * Some go back to the old release meanwhile. Returns this object.
     */
    public ConfiguredWorld<R> withRollingUpgrade() {
        features.variants.add(Variant.ROLLING_UPGRADE);
        return this;
    }

    /** Like {@link #withRollingUpgrade}, for a cluster that is held at the initial version. */
    public ConfiguredWorld<R> withUpgradeOfOldData() {
        features.variants.add(Variant.OLD_DATA);
        return this;
    }

    /**
     * Lets members propose commands of up to {@code bytes}. See {@link Config#withCommandBytesMax}.
     * Returns this object.
     */
    public ConfiguredWorld<R> withCommandBytesMax(int bytes) {
        world.commandBytesMax = bytes;
        return this;
    }

    /**
     * If the cluster has at least three voters, no membership changes and no corruption, an
     * operator wipes, rolls back, clones and mixes up disks, and re-admits their members. Returns
     * this object.
     */
    public ConfiguredWorld<R> withDiskRollbacks() {
        features.variants.add(Variant.DISK_ROLLBACK);
        return this;
    }

    /**
     * Lets the members scrub their logs every few seconds. Unless the membership changes, log
     * blocks of all members are also damaged, while each committed entry keeps an intact copy. Do
     * not combine it with {@link #withRollingUpgrade}. Returns this object.
     */
    public ConfiguredWorld<R> withLogDamage() {
        features.variants.add(Variant.LOG_DAMAGE);
        return this;
    }

    /** Checks the members' session tables (I15), and returns the check to which clients report. */
    public SessionLifetimeCheck checkSessions() {
        return features.checkSessions().lifetimes();
    }

    /**
     * Gives each host a storage whose durable state machine replaces {@link Workload#machine}, and
     * returns this object.
     */
    public ConfiguredWorld<R> withDurableMachines(
            Function<MachineStorage.Host, MachineStorage<R>> storage) {
        features.storage = storage;
        features.variants.add(Variant.LOST_STORE);
        return this;
    }

    /** Makes the healing phase wait for {@code goal} too, and returns this object. */
    public ConfiguredWorld<R> withHealingGoal(HealingGoal goal) {
        world.addHealingGoal(goal);
        return this;
    }

    /**
     * Runs the simulation on the calling thread, to the end or to the first violation. Call it
     * once.
     */
    @Override
    public Run run() {
        features.install();
        return world.run();
    }

    Features<R> features() {
        return features;
    }

    public SimWorld<R> state() {
        return world;
    }
}
