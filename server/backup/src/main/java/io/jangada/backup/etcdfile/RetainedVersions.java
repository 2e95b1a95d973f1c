package io.jangada.backup.etcdfile;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;

/**
 * Walks the versions of an {@link EtcdKeyIndex} by key and then by revision. It skips those that
 * the compaction discards, which completes a compaction that etcd had not finished.
 */
final class RetainedVersions {
    private final PeekingIterator<IndexedVersion> sorted;
    private final long compactRevision;
    private boolean newest;

    RetainedVersions(Iterator<byte[]> sorted, long compactRevision) {
        this.sorted =
                Iterators.peekingIterator(Iterators.transform(sorted, IndexedVersion::decode));
        this.compactRevision = compactRevision;
    }

    /** Returns null after the last version. */
    @Nullable IndexedVersion next() {
        while (sorted.hasNext()) {
            IndexedVersion current = sorted.next();
            boolean hasSuccessor = sorted.hasNext() && sorted.peek().key().equals(current.key());
            boolean replaced = hasSuccessor && sorted.peek().revision() <= compactRevision;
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
