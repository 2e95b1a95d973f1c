package io.jangada.backup.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.database.Database;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import java.io.IOException;

/** Loads a snapshot of etcd as a member would. */
final class RestoredDatabase {
    private RestoredDatabase() {}

    /** Also asserts that the figures of {@code snapshot} are those of the store. */
    static Database of(EtcdSnapshotFile snapshot) throws IOException {
        Database database = load(snapshot.openSnapshot(_ -> {}));
        assertThat(database.store().revision()).isEqualTo(snapshot.revision());
        assertThat(database.store().keys()).isEqualTo(snapshot.keys());
        assertThat(database.store().bytes()).isEqualTo(snapshot.storeSize(true).quotaBytes());
        return database;
    }

    static Database load(Image image) {
        Database database = new Database();
        Loader loader = database.restorer();
        try (image) {
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                loader.take(piece);
            }
        }
        loader.end();
        return database;
    }
}
