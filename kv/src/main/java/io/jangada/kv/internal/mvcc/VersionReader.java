package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Span;
import io.jangada.kv.Value;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;

/**
 * Reads a {@link VersionStorage}. Any thread may use it for the revisions that it has pinned, and
 * may or may not see keys that were added after them.
 */
public interface VersionReader {

    /** The versions of a key; null if it has none. */
    @Nullable KeyVersions get(Key key);

    /** The keys of an interval, in order. */
    Iterable<? extends KeyVersions> in(KeyInterval interval);

    default Iterable<? extends KeyVersions> in(Span span) {
        if (span.isSingleKey()) {
            KeyVersions one = get(span.key());
            return one == null ? List.<KeyVersions>of() : List.of(one);
        }
        return in(KeyInterval.of(span));
    }

    /**
     * The versions that are live at {@code revision}, in key order.
     *
     * @param wanted how many the caller expects to need, which only limits what is read ahead
     */
    default Iterable<? extends KeyVersion> live(KeyInterval interval, long revision, long wanted) {
        Iterable<KeyVersion> live =
                () ->
                        StreamSupport.stream(in(interval).spliterator(), false)
                                .map(history -> history.at(revision))
                                .filter(version -> version != null && !version.isTombstone())
                                .iterator();
        return live;
    }

    /** Visits at least the keys that are live at the writer's revision, which may delete them. */
    default void forEachLive(KeyInterval interval, long revision, Consumer<KeyVersions> action) {
        in(interval).forEach(action);
    }

    /** Null if counting has to visit every key. */
    default @Nullable KeyCounter counter(long revision) {
        return null;
    }

    /** Returns {@code version} with its value. */
    KeyValue load(KeyVersion version);

    /** Returns the pairs of {@code versions}. Their values are fetched together. */
    default List<KeyValue> loadAll(List<? extends KeyVersion> versions, boolean keysOnly) {
        KeyValue[] pairs = new KeyValue[versions.size()];
        for (int i = 0; i < pairs.length; i++) {
            KeyVersion version = versions.get(i);
            pairs[i] = keysOnly ? KeyVersion.withValue(version, Value.EMPTY) : load(version);
        }
        return List.of(pairs);
    }

    /**
     * Returns a version that the current command replaces, for its result. Where {@code budget}
     * allows that, the value stays on disk until it is used. Only the writer may call this.
     */
    default KeyValue loadReplaced(KeyVersion version, ResultMeter budget) {
        return load(version);
    }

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
    default PairCollector collector(ResultMeter budget, Range range, long revision) {
        return collector(budget, range.keysOnly());
    }
}
