package io.jangada.sim.world;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.storage.Limits;

/** Copies of a {@link Setup} that only Jangada's own scenarios need. */
public final class Setups {
    private Setups() {}

    public static Setup withSnapshots(Setup setup, SnapshotPolicy snapshots) {
        return withStorage(setup, setup.limits(), snapshots);
    }

    public static Setup withStorage(Setup setup, Limits limits, SnapshotPolicy snapshots) {
        return new Setup(
                setup.members(),
                setup.voters(),
                setup.core(),
                limits,
                setup.applyLagMax(),
                setup.proposalsMax(),
                setup.troubled(),
                setup.narrow(),
                snapshots,
                setup.pace());
    }
}
