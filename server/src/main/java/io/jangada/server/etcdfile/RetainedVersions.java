package io.jangada.server.etcdfile;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;

/**
 * Walks the versions of an {@link EtcdKeyIndex} by key and then by revision. It skips those that
 * the compaction discards, which completes a compaction that etcd had not finished.
 */
final class RetainedVersions {
    private final Iterator<byte[]> sorted;
    private final long compactRevision;
    private @Nullable IndexedVersion following;
    private boolean newest;

    RetainedVersions(Iterator<byte[]> sorted, long compactRevision) {
        this.sorted = sorted;
        this.compactRevision = compactRevision;
        this.following = sorted.hasNext() ? IndexedVersion.decode(sorted.next()) : null;
    }

    /** Returns null after the last version. */
    @Nullable IndexedVersion next() {
        while (following != null) {
            IndexedVersion current = following;
            IndexedVersion after = sorted.hasNext() ? IndexedVersion.decode(sorted.next()) : null;
            following = after;
            boolean hasSuccessor = after != null && after.key().equals(current.key());
            boolean replaced = hasSuccessor && after != null && after.revision() <= compactRevision;
            if (!replaced
                    && !(current.version().isTombstone() && current.revision() < compactRevision)) {
                newest = !hasSuccessor;
                return current;
            }
        }
        return null;
    }

    /** Whether the version that {@link #next} returned is the last of its key. */
    boolean isNewest() {
        return newest;
    }
}
