package io.jangada.simtools.backup;

import io.jangada.backup.archive.Moment;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.database.Database;
import io.jangada.database.DurableDatabase;
import io.jangada.database.StoreImage;
import io.jangada.embedded.internal.backup.Sha256;
import io.jangada.raft.Bytes;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** One history, in the place of Raft: the committed entries, and the store after each of them. */
final class CommittedLog {
    /**
     * @param moment has the true time of the commit
     * @param command empty for an entry of the node's own
     */
    record Entry(Moment moment, Bytes command, String hash) {}

    final long clusterId;
    final Database database = new Database();
    private final List<Entry> entries = new ArrayList<>();

    CommittedLog(long clusterId) {
        this.clusterId = clusterId;
        database.clusterVersionRaised(DurableDatabase.ENGINE_CLUSTER_VERSION);
        append(Bytes.EMPTY, 0);
    }

    /** Returns another history, which shares the entries up to {@code index}. */
    CommittedLog fork(long newClusterId, long index) {
        CommittedLog fork = new CommittedLog(newClusterId);
        for (Entry entry : entries.subList(1, (int) index + 1)) {
            fork.apply(entry.command());
            fork.entries.add(entry);
        }
        return fork;
    }

    void append(Bytes command, long timeMillis) {
        apply(command);
        try (StoreImage store = database.snapshot()) {
            entries.add(
                    new Entry(
                            new Moment(entries.size(), store.revision(), timeMillis),
                            command,
                            hash(store)));
        }
    }

    private void apply(Bytes command) {
        if (!command.isEmpty()) {
            database.applyWithoutResult(entries.size(), command);
        }
    }

    static String hash(StoreImage store) {
        MessageDigest digest = Sha256.newDigest();
        for (Bytes piece = store.next(); piece != null; piece = store.next()) {
            digest.update(piece.buffer());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    long lastIndex() {
        return entries.size() - 1L;
    }

    Entry get(long index) {
        return entries.get((int) index);
    }

    Entry at(RestorePoint point) {
        return entries.reversed().stream()
                .filter(entry -> point.includes(entry.moment()))
                .findFirst()
                .orElseThrow();
    }
}
