package io.jangada.sim.seed;

import io.jangada.kv.Result;
import io.jangada.node.storage.Limits;
import io.jangada.sim.load.KeyValueLoad;
import io.jangada.sim.load.SessionLoad;
import io.jangada.sim.load.consistency.ConsistencyLoad;
import io.jangada.sim.load.database.DatabaseLoad;
import io.jangada.sim.world.Setup;
import io.jangada.sim.world.Setups;
import io.jangada.sim.world.World;

/** Builds the runs of the workloads with durable state machines. */
final class DurableWorlds {
    /** Small enough that the snapshots of a simulated state have several chunks. */
    private static final int CHUNK_BYTES = 4 << 10;

    private DurableWorlds() {}

    static World<Result> model(Scene scene) {
        return raised(
                SessionLoad.durableModelWorld(
                        scene.seed(), setup(scene), scene.troubles(), sessionClients(scene)),
                scene.seed() % 4 == 0);
    }

    static World<Result> database(Scene scene) {
        DatabaseLoad load = new DatabaseLoad(scene.load());
        return raised(
                new World<>(scene.seed(), setup(scene), scene.troubles(), load)
                        .withDurableMachines(load::onEngine),
                scene.seed() % 2 == 0);
    }

    static World<Result> sessions(Scene scene) {
        return raised(
                SessionLoad.durableDatabaseWorld(
                        scene.seed(), setup(scene), scene.troubles(), sessionClients(scene)),
                scene.seed() % 2 == 0);
    }

    static World<Result> consistency(Scene scene) {
        return raised(
                ConsistencyLoad.world(scene.seed(), setup(scene), scene.troubles()),
                scene.seed() % 3 == 0);
    }

    /** One client of each kind. They retry so often that more would only make the run slow. */
    private static KeyValueLoad.Size sessionClients(Scene scene) {
        KeyValueLoad.Size size = scene.load();
        return new KeyValueLoad.Size(
                Math.min(2, size.clients()), size.keys(), 2 * size.pause(), size.valueBytes());
    }

    /** Lets the cluster version rise, in a rolling upgrade or at once. */
    private static World<Result> raised(World<Result> world, boolean rolling) {
        return rolling ? world.withRollingUpgrade() : world.withLatestClusterVersion();
    }

    /** Returns the scene's setup with small snapshot chunks. */
    static Setup setup(Scene scene) {
        Setup setup = scene.setup();
        Limits limits = setup.limits();
        Limits smallChunks =
                new Limits(
                        limits.segmentBytes(),
                        limits.identifierBytes(),
                        limits.payloadBytesMax(),
                        limits.queueBytesMax(),
                        limits.batchBytesMax(),
                        limits.recentBytesMax(),
                        limits.fetchesMax(),
                        CHUNK_BYTES);
        return Setups.withStorage(setup, smallChunks, setup.snapshots());
    }
}
