package io.jangada.sim.internal.world;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.storage.Limits;

/** Copies of a {@link Setup} that only Jangada's own scenarios need. */
public final class Setups {
    private static final int SMALL_CHUNK_BYTES = 4 << 10;

    private Setups() {}

    /** Returns a copy in which even the snapshots of a simulated state have several chunks. */
    public static Setup withSmallChunks(Setup setup) {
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
                        SMALL_CHUNK_BYTES);
        return withStorage(setup, smallChunks, setup.snapshots());
    }

    /**
     * Returns a copy whose members take a snapshot only when asked, and retain no log behind it.
     */
    public static Setup withSnapshotsOnRequest(Setup setup) {
        SnapshotPolicy rare = SnapshotPolicy.DEFAULT;
        return withSnapshots(
                setup,
                new SnapshotPolicy(
                        rare.bytes(),
                        rare.entries(),
                        rare.time(),
                        0,
                        0,
                        rare.bytesPerSecond(),
                        setup.snapshots().fetchTimeout()));
    }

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
