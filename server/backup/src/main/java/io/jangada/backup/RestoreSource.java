package io.jangada.backup;

import io.jangada.database.StoreSize;
import io.jangada.kv.Histories;
import io.jangada.node.Image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongConsumer;

/** A verified file from which a member can be restored: a backup, or a snapshot of etcd. */
public interface RestoreSource extends AutoCloseable {
    Path file();

    /** The size of the file. */
    long bytes();

    /** The SHA-256 of everything before the trailing hash, in hexadecimal. */
    String sha256();

    /** The revision of the restored store. */
    long revision();

    Histories histories();

    /** Rises with every change of users and roles, which {@link #revision} does not count. */
    long authRevision();

    /** The number of keys at that revision. */
    long keys();

    /**
     * The size of the restored store.
     *
     * @param withHistory false for a store that is compacted after its last revision
     */
    StoreSize storeSize(boolean withHistory);

    /** The lowest cluster version at which a restored member can start. */
    int clusterVersion();

    SnapshotStatus status();

    /**
     * Opens the store's snapshot. {@link Image#next} throws an {@link java.io.UncheckedIOException}
     * if the file has changed since it was verified.
     *
     * @param onProgress receives a number that rises to about {@link #bytes}
     */
    Image openSnapshot(LongConsumer onProgress) throws IOException;

    /** Frees the temporary files that reading the file needed. */
    @Override
    default void close() {}
}
