package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;

import org.jspecify.annotations.Nullable;

/**
 * Where a store keeps its versions. It decides nothing that a client can observe. Only the writer
 * may call the methods that change it.
 */
public interface VersionStorage {

    PinRegistry pins();

    /** The reader for the writer, and for a thread that closes its pin itself. */
    VersionReader reader();

    /** A reader under a pin that another thread may close at any time. */
    VersionReader reader(RevisionPin pin);

    /** A reader that throws {@code NotCachedException} where it would wait for the disk. */
    VersionReader cachedReader();

    /** Called before each command. */
    void startCommand();

    /** Called after each command that did not throw. */
    void endCommand();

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

    /** Notes that a lease was granted or changed, or has ended if {@code lease} is null. */
    void saveLease(long id, @Nullable Lease lease);

    /** The keys of a lease from {@code from} on, in order. Any thread may call this. */
    Iterable<Key> leasedKeys(long id, Key from);

    /** Any thread may call this. */
    Histories histories();

    /** Replaces the histories, and stores them with the next commit. */
    void saveHistories(Histories histories);
}
