package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.world.Cluster;

import java.util.function.BooleanSupplier;

/**
 * The key-value workload with stretches in which no client sends, so that its group goes quiet.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class IntermittentLoad extends KeyValueLoad {
    private static final long SECOND = 1_000_000_000;

    private final long faultPhaseNanos;
    private final long restNanosMax;
    private final BooleanSupplier hasSettled;
    private boolean resting;

    /**
     * @param hasSettled ends the last rest, which begins with the end of the fault phase
     */
    public IntermittentLoad(
            LoadSize size, long faultPhaseNanos, long restNanosMax, BooleanSupplier hasSettled) {
        super(size);
        this.faultPhaseNanos = faultPhaseNanos;
        this.restNanosMax = restNanosMax;
        this.hasSettled = hasSettled;
    }

    @Override
    public void start(Cluster<Result> cluster) {
        super.start(cluster);
        alternate(cluster, cluster.choice("rests", 0));
    }

    private void alternate(Cluster<Result> cluster, Choice choice) {
        cluster.after(
                choice.between(SECOND / 10, resting ? restNanosMax : 5 * SECOND),
                () -> {
                    resting = !resting;
                    alternate(cluster, choice);
                });
    }

    @Override
    boolean isResting(long now) {
        return now < faultPhaseNanos ? resting : !hasSettled.getAsBoolean();
    }
}
