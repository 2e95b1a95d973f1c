package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.timeline.HashFile;
import io.jangada.kv.History;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** What a {@link BackupUploader} needs from its member. Thread-safe. */
public interface BackupSource {
    /** A snapshot of the store, as a file in Jangada's backup format. */
    interface Snapshot extends AutoCloseable {
        long index();

        long revision();

        /** Walks the store once, and returns the size of the file. */
        long measure() throws IOException;

        /** Writes the file, after {@link #measure}. */
        void writeTo(OutputStream out) throws IOException;

        /** Walks the store once, and returns its {@link HashFile#hash}. */
        byte[] hash() throws IOException;

        /** Releases the snapshot, and makes the other methods throw. Any thread; idempotent. */
        @Override
        void close();
    }

    /** Heap that is charged to the member's memory account. */
    interface Charge {
        void release();
    }

    long clusterId();

    /** The random id of this member's data directory. */
    long incarnation();

    /** The incarnations of this member and of its peers, as far as it knows them. */
    List<Long> memberIncarnations();

    /**
     * Returns the {@link ChangeSpool#encodeLineage} of each peer that responds within a short wait.
     */
    List<Bytes> fetchPeerLineages();

    /** The store's current history; null while it has none. */
    @Nullable History history();

    /** What the store counts against its quota, which is more than the size of its snapshot. */
    default long storeBytes() {
        return 0;
    }

    boolean isLeader();

    /** The current Raft term if this member knows its leader, and otherwise 0. */
    long leaderTerm();

    default boolean knowsLeader() {
        return leaderTerm() > 0;
    }

    /** False while the leader writes nothing, as that of a standby without a copy. */
    boolean leaderWritesClaims();

    /** Waits until this member has applied every entry that was committed before the call. */
    void awaitCommitted() throws IOException;

    Snapshot takeSnapshot() throws IOException;

    Charge charge(long bytes);
}
