package io.jangada.cli.tool;

import io.jangada.api.internal.ByteSize;
import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.database.EncodedImage;
import io.jangada.server.datadir.ServerRestore;

import java.util.ArrayList;
import java.util.List;

/** What {@code snapshot restore} tells the operator about the restored store. */
record RestoreReport(ServerRestore restore) {
    /** A suggested quota leaves room for writes until the next compaction. */
    private static final int QUOTA_PER_STORE = 2;

    /** Lines on what was restored besides the keys. */
    List<String> details() {
        return restore.backup() instanceof EtcdSnapshotFile etcd
                ? List.of(summary(etcd.state()))
                : List.of();
    }

    private String summary(EncodedImage.State state) {
        return "History: %s; leases: %d; users: %d; roles: %d; authentication: %s; store size: %s"
                .formatted(
                        !restore.keepsPast()
                                ? "none"
                                : "from revision " + Math.max(1, state.header().compactRevision()),
                        state.leases().size(),
                        state.auth().users().size(),
                        state.auth().permissions().size(),
                        state.auth().enabled() ? "enabled" : "disabled",
                        ByteSize.format(restore.storeSize().quotaBytes()));
    }

    /** What the operator must know before starting the member; one sentence each. */
    List<String> warnings(long defaultQuotaBytes, RestoreSpaceCheck space) {
        List<String> warnings = new ArrayList<>();
        if (restore.backup() instanceof EtcdSnapshotFile etcd) {
            warnings.addAll(etcd.warnings());
        }
        long store = restore.storeSize().quotaBytes();
        long wanted = QUOTA_PER_STORE * store;
        if (store >= defaultQuotaBytes) {
            warnings.add(
                    ("the store has %s, but the default quota is %s, so the cluster would reject"
                                    + " writes; start every member with --quota-backend-bytes %d")
                            .formatted(
                                    ByteSize.format(store),
                                    ByteSize.format(defaultQuotaBytes),
                                    wanted));
        }
        String tooFull = space.firstStartWarning(restore.storeSize().dataBytes());
        if (tooFull != null) {
            warnings.add(tooFull);
        }
        return warnings;
    }
}
