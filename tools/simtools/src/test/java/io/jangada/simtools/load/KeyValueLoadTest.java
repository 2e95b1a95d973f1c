package io.jangada.simtools.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.history.Wgl;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Test;

/** Tests that the key-value workload checks its history for linearizability. */
final class KeyValueLoadTest {
    private static final Scene SCENE = SceneGenerator.scene(Family.CRASH, 3, 10_000_000_000L);

    /** The search runs for every seed, not for a sample. */
    @Test
    void clientHistoryIsLinearizable() {
        KeyValueLoad clients = new KeyValueLoad(SCENE.load());
        World.Run run = KeyValueLoad.world(SCENE, clients).run();
        assertThat(run.violation()).isNull();
        assertThat(run.coverage().of(SimWorld.UNDECIDED)).isZero();
        assertThat(clients.search()).isInstanceOf(Wgl.Verdict.Linearizable.class);
    }

    @Test
    void countsUndecidedSearch() {
        World.Run run = KeyValueLoad.world(SCENE, new KeyValueLoad(SCENE.load(), 1)).run();
        assertThat(run.violation()).isNull();
        assertThat(run.coverage().of(SimWorld.UNDECIDED)).isOne();
    }
}
