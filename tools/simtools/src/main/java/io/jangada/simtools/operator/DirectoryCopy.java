package io.jangada.simtools.operator;

import io.jangada.database.DurableDatabase;
import io.jangada.database.ForkRequest;
import io.jangada.kv.History;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Image;
import io.jangada.node.Seed;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.offline.UnconfirmedTail;
import io.jangada.node.internal.storage.NewCluster;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Members;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.cluster.SeparateClusters;
import io.jangada.sim.internal.disk.SimDisk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * A data directory that no member runs on, and the tools that write one. As in the server, the
 * token of a fork is the new cluster's ID.
 *
 * @param fork the request that a tool has left in it, or null
 */
record DirectoryCopy(SimDisk disk, MemoryEngineDirectory engines, @Nullable ForkRequest fork) {
    private static final LogPosition RESTORED_AT = new LogPosition(1, 1);
    private static final int FORCE_OPERATIONS_MAX = 60;

    /** Ends a tool's process in the middle of its work. */
    private static final class PowerCut extends Error {
        private static final long serialVersionUID = 1;
    }

    static DirectoryCopy empty() {
        return new DirectoryCopy(
                new SimDisk(SimDisk.Faults.NONE, SimDisk.Later.AT_ONCE),
                new MemoryEngineDirectory(),
                null);
    }

    static DirectoryCopy restore(Backup backup, Identity identity, Members members, Limits limits) {
        DirectoryCopy empty = empty();
        try {
            Seed.bootstrap(
                    empty.disk,
                    identity,
                    members,
                    SeparateClusters.asSnapshot(
                            RESTORED_AT.index(), Image.of(backup.store().bytes())),
                    ClusterVersion.LATEST,
                    RESTORED_AT,
                    limits);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return new DirectoryCopy(
                empty.disk,
                empty.engines,
                ForkRequest.jump(History.Cause.RESTORED, identity.clusterId()));
    }

    /** Forces a cluster of this member. The first attempt may lose its power. */
    DirectoryCopy force(
            Identity identity, Members founders, long clusterId, Limits limits, Choice choice) {
        int[] operationsLeft = {choice.happens(0.3) ? choice.below(FORCE_OPERATIONS_MAX) : -1};
        SimDisk forced =
                disk.copy((kind, file) -> {
                    if (operationsLeft[0]-- == 0) {
                        throw new PowerCut();
                    }
                    return SimDisk.Fault.NONE;
                });
        NewCluster alone = new NewCluster(clusterId, latest -> Members.of(identity.memberId()));
        while (true) {
            try (DurableDatabase database = new DurableDatabase(engines.copy(), 1 << 16)) {
                UnconfirmedTail tail = UnconfirmedTail.read(forced);
                RecoveryResult recovery =
                        Recovery.forceNewCluster(forced, identity, alone, limits, database::open);
                ViolationError.require(
                        recovery instanceof RecoveryResult.Recovered,
                        "FK6",
                        "an intact directory cannot be forced: " + recovery);
                long unconfirmed =
                        tail.count(
                                (RecoveryResult.Recovered) recovery,
                                founders,
                                database.position().index());
                return new DirectoryCopy(
                        forced.copy(),
                        engines,
                        new ForkRequest(History.Cause.FORCED, clusterId, true, unconfirmed)
                                .replacing(fork, database.store().histories()));
            } catch (PowerCut cut) {
                forced.powerCut(choice, false);
            }
        }
    }
}
