package io.jangada.server.datadir;

import io.jangada.database.ForkRequest;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.kv.History;

import org.jspecify.annotations.Nullable;

/** Keeps a data directory's {@link ForkRequest} in its {@link ClusterRecord}. */
public final class ForkRequests {

    private ForkRequests() {}

    /** Returns null if the directory was never restored, forced or repaired. */
    public static @Nullable ForkRequest of(ClusterRecord record) {
        return record.fork().isEmpty() ? null : ForkRequest.parse(record.fork());
    }

    /**
     * Asks a new cluster for a history of its own. Its ID is the token, because all its founders
     * have that, and no ancestor has.
     */
    public static ClusterRecord forNewCluster(
            ClusterRecord record, History.Cause cause, boolean jumps) {
        return record.withFork(new ForkRequest(cause, record.clusterId(), jumps).encode());
    }

    /** A fork needs cluster version 4, so it overrides a lower {@code --max-cluster-version}. */
    public static int allowedVersion(ClusterRecord record, int configured) {
        return record.fork().isEmpty()
                ? configured
                : Math.max(configured, ForkRequest.CLUSTER_VERSION);
    }
}
