package io.jangada.standby.follow;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

/** Reads and compares the versions by which the standby recognizes its source's history. */
final class Versions {
    private Versions() {}

    /** The current version of a key, or null. */
    static @Nullable KeyValue read(Store store, Key key) {
        return store.range(Range.of(KeyRange.of(key))) instanceof Result.RangeResult found
                        && !found.kvs().isEmpty()
                ? found.kvs().getFirst()
                : null;
    }

    /** Ignores leases, because a copy detaches a key of etcd whose lease does not exist. */
    static boolean areSame(@Nullable KeyValue one, @Nullable KeyValue other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        return one.createRevision() == other.createRevision()
                && one.modRevision() == other.modRevision()
                && one.version() == other.version()
                && one.value().equals(other.value());
    }
}
