package io.jangada.sim.seed;

import io.jangada.kv.Result;
import io.jangada.sim.load.SessionLoad;
import io.jangada.sim.load.database.DatabaseLoad;
import io.jangada.sim.world.DurableCase;
import io.jangada.sim.world.World;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The built-in workloads. A seed gives each of them the same cluster and the same faults.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum WorkloadKind {
    /** {@link io.jangada.sim.load.KeyValueLoad}. */
    KEY_VALUE,
    /** {@link DatabaseLoad}. */
    DATABASE,
    /** {@link #KEY_VALUE} during a rolling upgrade; see {@link World#withRollingUpgrade}. */
    ROLLING_UPGRADE,
    /** {@link #KEY_VALUE} while disks go back in time; see {@link World#withDiskRollbacks}. */
    DISK_ROLLBACK,
    /** {@link SessionLoad}, during a rolling upgrade if the seed is a multiple of 3. */
    SESSIONS,
    /** The clients of {@link #SESSIONS} on the model of a durable state machine. */
    DURABLE,
    /** {@link #DATABASE} on a storage engine, during a rolling upgrade if the seed is even. */
    DURABLE_DATABASE,
    /** {@link #SESSIONS} on a storage engine, during a rolling upgrade if the seed is even. */
    DURABLE_SESSIONS,
    /** {@link #KEY_VALUE} with the protocol's shortcuts; see {@link World#withShortcuts}. */
    SHORTCUTS,
    /**
     * {@link #KEY_VALUE} while all logs are damaged, with shortcuts if the seed is even; see {@link
     * World#withLogDamage}.
     */
    REPAIR,
    /**
     * {@link io.jangada.sim.load.consistency.ConsistencyLoad}, during a rolling upgrade if the seed
     * is a multiple of 3.
     */
    CONSISTENCY;

    /** A run of {@code scene} with this workload, not yet started. */
    public World<Result> world(Scene scene) {
        return switch (this) {
            case KEY_VALUE -> scene.world();
            case ROLLING_UPGRADE -> scene.world().withRollingUpgrade();
            case DISK_ROLLBACK -> scene.world().withDiskRollbacks();
            case SHORTCUTS -> scene.world().withShortcuts();
            case REPAIR ->
                    (scene.seed() % 2 == 0 ? scene.world().withShortcuts() : scene.world())
                            .withLogDamage();
            case SESSIONS -> sessions(scene);
            case DURABLE -> DurableWorlds.model(scene);
            case DURABLE_DATABASE -> DurableWorlds.database(scene);
            case DURABLE_SESSIONS -> DurableWorlds.sessions(scene);
            case CONSISTENCY -> DurableWorlds.consistency(scene);
            case DATABASE ->
                    new World<>(
                            scene.seed(),
                            scene.setup(),
                            scene.troubles(),
                            new DatabaseLoad(scene.load()));
        };
    }

    private static World<Result> sessions(Scene scene) {
        World<Result> world =
                SessionLoad.world(
                        scene.seed(),
                        scene.setup(),
                        scene.troubles(),
                        scene.load(),
                        SessionLoad.Flood.NONE);
        return scene.seed() % 3 == 0
                ? world.withRollingUpgrade()
                : world.withLatestClusterVersion();
    }

    /** The cases that enough seeds of this workload must reach; none unless it tests durability. */
    public Set<DurableCase> durableCases() {
        return switch (this) {
            case KEY_VALUE,
                    DATABASE,
                    ROLLING_UPGRADE,
                    DISK_ROLLBACK,
                    SESSIONS,
                    SHORTCUTS,
                    REPAIR,
                    CONSISTENCY ->
                    EnumSet.noneOf(DurableCase.class);
            case DURABLE ->
                    EnumSet.range(
                            DurableCase.STARTED_FROM_STORED_STATE, DurableCase.SAVED_RESULT_READ);
            case DURABLE_DATABASE ->
                    EnumSet.complementOf(EnumSet.of(DurableCase.SAVED_RESULT_READ));
            case DURABLE_SESSIONS -> EnumSet.allOf(DurableCase.class);
        };
    }

    /** The name on a command line. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /**
     * The workload with this name.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static WorkloadKind of(String word) {
        return Stream.of(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "no such workload: %s; use key-value, database, rolling-upgrade, disk-rollback, sessions, durable, durable-database, durable-sessions, shortcuts, repair or consistency"
                                        .formatted(word)));
    }

    /** The workloads that each seed of {@code family} runs unless the user names one. */
    public static List<WorkloadKind> defaults(Family family) {
        return family == Family.MIX ? List.of(KEY_VALUE, DATABASE) : List.of(KEY_VALUE);
    }
}
