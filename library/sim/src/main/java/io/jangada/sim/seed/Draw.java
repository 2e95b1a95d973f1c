package io.jangada.sim.seed;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.world.Workload;
import io.jangada.sim.world.World;

/** Derives a cluster and its faults from a seed. The same arguments always give the same run. */
public final class Draw {
    private Draw() {}

    /**
     * Returns a simulation, not yet run, of your own workload with the cluster and the faults of
     * {@code seed}. Faults are injected for {@code length} nanoseconds of virtual time. Any thread
     * may call this.
     */
    public static <R> World<R> world(Family family, long seed, long length, Workload<R> workload) {
        return SceneGenerator.world(family, seed, length, workload);
    }
}
