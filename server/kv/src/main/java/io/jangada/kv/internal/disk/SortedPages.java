package io.jangada.kv.internal.disk;

import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.internal.mvcc.Ranges;
import io.jangada.kv.internal.record.StoredVersion;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.function.Predicate;

/**
 * Reads a sorted range that is too large to sort at once. Each page is one pass over the whole
 * range, which selects the first versions after the page before. Ties are in key order, so the
 * order is total and no version is on two pages.
 *
 * @param pageKeys the versions of a full page
 */
record SortedPages(RangeScan scan, VersionReader reader, int pageKeys)
        implements RescannedVersions.Pages {

    /** For each version of a page: two candidates, their sort, its result and the page before. */
    private static final long BYTES_PER_KEY = 80;

    @Override
    public VersionList next(@Nullable StoredVersion after, int count) {
        Selection selection =
                new Selection(after == null ? null : sortItem(after), Math.min(count, pageKeys));
        scan.visit(reader, null, Long.MAX_VALUE, selection);
        return selection.cut();
    }

    @Override
    public long scanBytes() {
        return pageKeys * BYTES_PER_KEY;
    }

    private Comparator<KeyVersion> order() {
        return Ranges.comparator(scan.range().sort()).thenComparing(KeyVersion::key);
    }

    private KeyVersion sortItem(StoredVersion version) {
        return scan.range().sort().target() == Range.Target.VALUE ? reader.load(version) : version;
    }

    /** The state of one pass. It holds at most twice the versions that it selects. */
    private final class Selection implements Predicate<StoredVersion> {
        private final Comparator<KeyVersion> order = order();
        private final VersionList candidates = new VersionList(reader);
        private final @Nullable KeyVersion after;
        private final int count;

        /** The last of {@code count} candidates; nothing after it can be on the page. */
        private @Nullable KeyVersion bound;

        Selection(@Nullable KeyVersion after, int count) {
            this.after = after;
            this.count = count;
        }

        @Override
        public boolean test(StoredVersion version) {
            KeyVersion item = sortItem(version);
            if (after != null && order.compare(item, after) <= 0) {
                // With descending keys, the rest of the range was on earlier pages.
                return scan.range().sort().target() != Range.Target.KEY;
            }
            if (bound == null || order.compare(item, bound) < 0) {
                candidates.addCandidate(version);
                if (candidates.size() >= 2L * count) {
                    bound = sortItem(cut().version(count - 1));
                }
            }
            return true;
        }

        VersionList cut() {
            candidates.sortAndLimit(scan.range().sort(), count);
            return candidates;
        }
    }
}
