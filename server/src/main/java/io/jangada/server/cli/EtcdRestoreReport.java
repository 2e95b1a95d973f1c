package io.jangada.server.cli;

import io.jangada.database.ImportedImage;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.etcdfile.EtcdSnapshotFile;

import java.util.ArrayList;
import java.util.List;

/**
 * What {@code snapshot restore} tells the operator about a snapshot of etcd.
 *
 * @param bumped whether the restore bumps the revision, which discards the history
 */
record EtcdRestoreReport(EtcdSnapshotFile snapshot, boolean bumped) {
    private static final long MIB = 1 << 20;

    /** A suggested quota leaves room for writes until the next compaction. */
    private static final int QUOTA_PER_STORE = 2;

    /** One line on what was restored besides the keys. */
    String summary() {
        ImportedImage.State state = snapshot.state();
        return "History: %s; leases: %d; users: %d; roles: %d; authentication: %s; store size: %s"
                .formatted(
                        bumped ? "none" : "from revision " + Math.max(1, state.compactRevision()),
                        state.leases().size(),
                        state.auth().users().size(),
                        state.auth().permissions().size(),
                        state.auth().enabled() ? "enabled" : "disabled",
                        BackupStatusFormatter.formatSize(snapshot.storeBytes(!bumped)));
    }

    /**
     * @param heapBytes the heap of this process, which a server on this machine has too unless it
     *     is started with other options
     */
    List<String> warnings(long heapBytes) {
        List<String> warnings = new ArrayList<>(snapshot.warnings());
        long store = snapshot.storeBytes(!bumped);
        long quota = ServerConfig.effectiveQuota(0, ServerConfig.maxQuotaForHeap(heapBytes));
        if (store >= quota) {
            long wanted = QUOTA_PER_STORE * store;
            long heapMib = Math.ceilDiv(wanted, ServerConfig.maxQuotaForHeap(MIB));
            warnings.add(
                    ("the store has %s, but the default quota with this heap is %s, so a server"
                                    + " would reject writes or run out of memory; start it with"
                                    + " --quota-backend-bytes %d and JANGADA_JAVA_OPTS=-Xmx%dm, or"
                                    + " compact etcd and take another snapshot")
                            .formatted(
                                    BackupStatusFormatter.formatSize(store),
                                    BackupStatusFormatter.formatSize(quota),
                                    wanted,
                                    heapMib));
        }
        return warnings;
    }
}
