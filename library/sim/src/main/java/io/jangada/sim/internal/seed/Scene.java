package io.jangada.sim.internal.seed;

import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;

import java.util.List;

/**
 * The scenario of one run: everything that determines it, apart from the code.
 *
 * @param seed the seed of all random streams
 * @param setup the cluster
 * @param load the size of the workload
 * @param troubles the faults to inject, in order of time
 */
public record Scene(long seed, Setup setup, LoadSize load, List<Fault> troubles) {

    public Scene with(List<Fault> others) {
        return new Scene(seed, setup, load, others);
    }

    public Scene withClients(int clients) {
        return with(new LoadSize(clients, load.keys(), load.pause(), load.valueBytes()));
    }

    public Scene withKeys(int keys) {
        return with(new LoadSize(load.clients(), keys, load.pause(), load.valueBytes()));
    }

    private Scene with(LoadSize other) {
        return new Scene(seed, setup, other, troubles);
    }
}
