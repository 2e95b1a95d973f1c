package io.jangada.sim.internal.seed;

import io.jangada.kv.Result;
import io.jangada.sim.internal.load.KeyValueLoad;
import io.jangada.sim.internal.world.ConfiguredWorld;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.internal.world.Fault;

import java.util.List;

/**
 * The scenario of one run: everything that determines it, apart from the code.
 *
 * @param seed the seed of all random streams
 * @param setup the cluster
 * @param load the size of the workload
 * @param troubles the faults to inject, in order of time
 */
public record Scene(long seed, Setup setup, KeyValueLoad.Size load, List<Fault> troubles) {

    /** Returns a simulation of this scene with the key-value workload, not yet run. */
    public ConfiguredWorld<Result> world() {
        return world(new KeyValueLoad(load));
    }

    /** Like {@link #world()}, with a workload object that the caller can inspect after the run. */
    public ConfiguredWorld<Result> world(KeyValueLoad clients) {
        return new ConfiguredWorld<>(seed, setup, troubles, clients);
    }

    Scene with(List<Fault> others) {
        return new Scene(seed, setup, load, others);
    }

    Scene withClients(int clients) {
        return with(new KeyValueLoad.Size(clients, load.keys(), load.pause(), load.valueBytes()));
    }

    Scene withKeys(int keys) {
        return with(new KeyValueLoad.Size(load.clients(), keys, load.pause(), load.valueBytes()));
    }

    private Scene with(KeyValueLoad.Size other) {
        return new Scene(seed, setup, other, troubles);
    }
}
