package io.jangada.kv.internal.heap;

import io.jangada.kv.KeyValue;
import io.jangada.kv.internal.mvcc.KeyVersions;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * The versions of one key, oldest first, including tombstones. The writer appends and trims; any
 * thread reads.
 *
 * <p>A reader has pinned a published revision, so it sees every version up to that one. It may see
 * any subset of the later versions and ignores them; it treats an empty slot as a later version.
 * Trimming creates a new array and removes only versions that no reader has pinned.
 */
final class KeyHistory implements KeyVersions {

    private volatile @Nullable KeyValue[] versions;

    /** The number of slots in use. Accessed only by the writer. */
    private int count = 1;

    KeyHistory(KeyValue first) {
        versions = new @Nullable KeyValue[] {first};
    }

    @Override
    public @Nullable KeyValue at(long revision) {
        @Nullable KeyValue[] all = versions;
        int visible = countUpTo(all, all.length, revision);
        return visible == 0 ? null : all[visible - 1];
    }

    @Override
    public KeyValue newest() {
        KeyValue newest = versions[count - 1];
        if (newest == null) {
            throw new IllegalStateException(
                    "the key history has no version in slot " + (count - 1));
        }
        return newest;
    }

    /** Only the writer may call this. */
    void append(KeyValue version) {
        @Nullable KeyValue[] all = versions;
        if (count < all.length) {
            // A plain write is enough: the volatile write of the revision publishes it afterwards.
            all[count++] = version;
            return;
        }
        @Nullable KeyValue[] larger = Arrays.copyOf(all, 2 * count);
        larger[count++] = version;
        versions = larger;
    }

    /**
     * Removes the versions that a compaction at {@code revision} discards: all that precede the
     * newest one at or below it, and that one too if it is a tombstone below it. Only the writer
     * may call this.
     *
     * @return whether the history is now obsolete as a whole
     */
    boolean trim(long revision) {
        @Nullable KeyValue[] all = versions;
        int keep = firstRetainedSlot(all, count, revision);
        if (keep == count) {
            return true;
        }
        if (keep > 0) {
            versions = Arrays.copyOfRange(all, keep, count);
            count -= keep;
        }
        return false;
    }

    @Override
    @SuppressWarnings("NullAway") // the slots up to a published revision are filled
    public List<KeyValue> retainedVersions(long compacted, long revision) {
        @Nullable KeyValue[] all = versions;
        int end = countUpTo(all, all.length, revision);
        return Arrays.asList(all)
                .subList(Math.min(firstRetainedSlot(all, all.length, compacted), end), end);
    }

    @Override
    public boolean isRetained(long compacted) {
        @Nullable KeyValue[] all = versions;
        int first = firstRetainedSlot(all, all.length, compacted);
        return first < all.length && all[first] != null;
    }

    /** The slot of the first version that a compaction at {@code revision} retains. */
    private static int firstRetainedSlot(@Nullable KeyValue[] all, int size, long revision) {
        int newest = Math.max(0, countUpTo(all, size, revision) - 1);
        KeyValue version = all[newest];
        boolean discarded =
                version != null && version.isTombstone() && version.modRevision() < revision;
        return discarded ? newest + 1 : newest;
    }

    /** How many of the first {@code size} slots hold a version at or below {@code revision}. */
    private static int countUpTo(@Nullable KeyValue[] all, int size, long revision) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            KeyValue version = all[middle];
            if (version != null && version.modRevision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
