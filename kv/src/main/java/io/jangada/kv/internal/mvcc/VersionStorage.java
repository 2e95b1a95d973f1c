package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.Store;

import org.jspecify.annotations.Nullable;

/**
 * Where a store keeps its versions: on the heap or in an engine. It decides nothing that a client
 * can observe. Only the writer may call the methods that change it.
 */
public interface VersionStorage {

    PinRegistry pins();

    /** Whether a read may wait for the disk, and returns copies. */
    default boolean isOnDisk() {
        return false;
    }

    /** The reader for the writer, and for a thread that closes its pin itself. */
    VersionReader reader();

    /** A reader under a pin that another thread may close at any time. */
    default VersionReader reader(RevisionPin pin) {
        return reader();
    }

    /** A reader that throws {@code NotCachedException} where it would wait for the disk. */
    default VersionReader cachedReader() {
        return reader();
    }

    /** Called before each command. */
    default void startCommand() {}

    /** Called after each command that did not throw. */
    default void endCommand() {}

    /**
     * Adds the newest version of a key, and moves the key to that version's lease.
     *
     * @param history what {@link #reader} has just returned for the key
     */
    void append(@Nullable KeyVersions history, KeyValue version);

    /** Ends a revision, and records the total bytes that a compaction there discards. */
    void endRevision(long revision, long discardedBytes);

    /** Notes a compaction, and returns what {@link #endRevision} recorded for its revision. */
    long compact(long revision);

    /** Frees compacted versions as {@link Store#collectGarbage} describes. */
    boolean collectGarbage(long compacted, int steps);

    /** Whether {@link #collectGarbage} has work left, even if that has to wait. */
    boolean isCollecting(long compacted);

    /** Notes that a lease was granted or changed, or has ended if {@code lease} is null. */
    default void saveLease(long id, @Nullable Lease lease) {}

    /** The keys of a lease from {@code from} on, in order. Any thread may call this. */
    Iterable<Key> leasedKeys(long id, Key from);

    /** The keys of a lease that has ended, in order. The caller must delete each of them. */
    default Iterable<Key> detachKeys(long id) {
        return leasedKeys(id, Key.EMPTY);
    }
}
