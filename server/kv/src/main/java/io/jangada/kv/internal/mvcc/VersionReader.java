package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/**
 * Reads a {@link VersionStorage}. Any thread may use it for the revisions that it has pinned, and
 * may or may not see keys that were added after them.
 */
public interface VersionReader {

    /** The versions of a key; null if it has none. */
    @Nullable KeyVersions get(Key key);

    /** Returns what {@link #get} would for each of these ascending keys, and caches none. */
    List<@Nullable KeyVersions> getAll(List<Key> keys);

    /** The keys of an interval, in order. */
    Iterable<? extends KeyVersions> in(KeyInterval interval);

    default Iterable<? extends KeyVersions> in(KeyRange keyRange) {
        if (keyRange.isSingleKey()) {
            KeyVersions one = get(keyRange.key());
            return one == null ? List.<KeyVersions>of() : List.of(one);
        }
        return in(KeyInterval.of(keyRange));
    }

    /**
     * The versions that are live at {@code revision}, in key order.
     *
     * @param wanted how many the caller expects to need, which only limits what is read ahead
     */
    Iterable<? extends KeyVersion> live(KeyInterval interval, long revision, long wanted);

    /** Visits at least the keys that are live at the writer's revision, which may delete them. */
    void forEachLive(KeyInterval interval, long revision, Consumer<KeyVersions> action);

    /** Counts the keys that are live at {@code revision}. */
    KeyCounter counter(long revision);

    /** Returns {@code version} with its value. */
    KeyValue load(KeyVersion version);

    /** Returns the pairs of {@code versions}. Their values are fetched together. */
    List<KeyValue> loadAll(List<? extends KeyVersion> versions, boolean keysOnly);

    /**
     * Returns a version that the current command replaces, for its result. Where {@code budget}
     * allows that, the value stays on disk until it is used. Only the writer may call this.
     */
    KeyValue loadReplaced(KeyVersion version, ResultMeter budget);

    /** The version or tombstone of the key at the revision before {@code change}, if any. */
    @Nullable KeyVersion before(KeyVersion change);

    /** A cursor before the first change at or after {@code revision}. */
    ChangeCursor changes(long revision);

    /** Starts a list of pairs for a result that counts against {@code budget}. */
    PairCollector collector(ResultMeter budget, boolean keysOnly);

    /**
     * Starts a list for the pairs that {@code range} finds at {@code revision} now. Later writes of
     * the current command do not change the list.
     */
    PairCollector collector(ResultMeter budget, Range range, long revision);
}
