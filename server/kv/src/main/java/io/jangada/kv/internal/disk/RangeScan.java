package io.jangada.kv.internal.disk;

import io.jangada.kv.Key;
import io.jangada.kv.Range;
import io.jangada.kv.internal.mvcc.KeyInterval;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.internal.record.Records.Position;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * A scan that finds the same versions whenever it is repeated, as long as they are pinned.
 *
 * @param range gives the span and the filter; its revision and limit are ignored
 * @param end the first change that the scan does not see. It may be in the middle of a revision,
 *     where a transaction read between two of its writes
 */
record RangeScan(Range range, Position end) {
    /**
     * Whether the result has every live key between its first and its last, in key order, and the
     * index can find them.
     */
    boolean yieldsAdjacentKeys() {
        return end.isSummary() && range.sort().isByKey() && range.filter().isNone();
    }

    /**
     * Visits the live versions that the filter admits in key order, until {@code visitor} returns
     * false.
     *
     * @param after the last key to skip, or null
     * @param wanted how many versions the visitor is expected to take
     */
    void visit(
            VersionReader reader,
            @Nullable Key after,
            long wanted,
            Predicate<StoredVersion> visitor) {
        KeyInterval keys = KeyInterval.of(range.keyRange());
        if (after != null) {
            keys = new KeyInterval(after.successor(), keys.end());
        }
        if (end.isSummary()) {
            for (StoredVersion version : reader.live(keys, end.revision() - 1, wanted)) {
                if (Ranges.admits(range.filter(), version) && !visitor.test(version)) {
                    return;
                }
            }
            return;
        }
        // The index has no counts for the middle of a revision.
        for (KeyVersions history : reader.in(keys)) {
            StoredVersion version = history.before(end);
            if (version != null
                    && !version.isTombstone()
                    && Ranges.admits(range.filter(), version)
                    && !visitor.test(version)) {
                return;
            }
        }
    }
}
