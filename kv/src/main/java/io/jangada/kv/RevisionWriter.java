package io.jangada.kv;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The write path of the store: creates the versions of one revision at a time and garbage-collects
 * compacted ones. No reader can pin the revision being written, so it is invisible until the store
 * publishes it.
 */
final class RevisionWriter {

    private final KeyIndex keyIndex;
    private final ChangeLog changes = new ChangeLog();
    private final SizeAccounting sizes = new SizeAccounting();
    private final DeletedRanges deletedRanges = new DeletedRanges();
    private final LeaseTable leases;

    /** The revision being written, and whether it has any version yet. */
    private long currentRevision = 2;

    private boolean changed;

    RevisionWriter(KeyIndex keyIndex, LeaseTable leases) {
        this.keyIndex = keyIndex;
        this.leases = leases;
    }

    Result.PutResult put(Put put, ResultBudget budget) {
        deletedRanges.put(put.key());
        KeyHistory history = keyIndex.get(put.key());
        KeyValue newest = history == null ? null : history.newest();
        KeyValue old = newest == null || newest.isTombstone() ? null : newest;
        Key key = newest == null ? put.key() : newest.key();
        KeyValue version =
                old == null
                        ? new KeyValue(
                                key, currentRevision, currentRevision, 1, put.value(), put.lease())
                        : new KeyValue(
                                key,
                                old.createRevision(),
                                currentRevision,
                                old.version() + 1,
                                put.ignoreValue() ? old.value() : put.value(),
                                put.ignoreLease() ? old.lease() : put.lease());
        write(history, version);
        boolean withPrev = put.prevKv() && old != null && budget.tryAdd(old, false);
        return new Result.PutResult(currentRevision, withPrev ? old : null);
    }

    Result.DeleteResult delete(DeleteRange delete, ResultBudget budget) {
        List<KeyValue> prevs = new ArrayList<>();
        long keysBefore = sizes.keys();
        Consumer<KeyHistory> deleteKey =
                history -> {
                    KeyValue old = history.newest();
                    if (!old.isTombstone()) {
                        write(history, KeyValue.tombstone(old.key(), currentRevision));
                        if (delete.prevKv() && budget.tryAdd(old, false)) {
                            prevs.add(old);
                        }
                    }
                };
        if (delete.span().isSingleKey()) {
            keyIndex.in(delete.span()).forEach(deleteKey);
        } else {
            for (KeyInterval part : deletedRanges.add(KeyInterval.of(delete.span()))) {
                keyIndex.in(part).forEach(deleteKey);
            }
        }
        return new Result.DeleteResult(revision(), keysBefore - sizes.keys(), List.copyOf(prevs));
    }

    /** Ends a lease and deletes its keys. */
    void revoke(long lease) {
        for (Key key : leases.remove(lease)) {
            write(keyIndex.get(key), KeyValue.tombstone(key, currentRevision));
        }
    }

    private void write(@Nullable KeyHistory history, KeyValue version) {
        add(history, version);
        changes.add(version);
    }

    private void add(@Nullable KeyHistory history, KeyValue version) {
        changed = true;
        leases.moveKey(
                version.key(), history == null ? 0 : history.newest().lease(), version.lease());
        if (history == null) {
            sizes.add(version);
            keyIndex.add(version.key(), new KeyHistory(version));
        } else {
            sizes.replace(history.newest(), version);
            history.append(version);
        }
    }

    /**
     * Writes the versions of a snapshot, oldest first, as if the original commands had been applied
     * and garbage-collected. They cover every revision after {@code compacted} up to {@code
     * revision}.
     */
    void restore(List<KeyValue> versions, long revision, long compacted) {
        currentRevision = Math.max(currentRevision, compacted);
        for (KeyValue version : versions) {
            if (version.modRevision() > currentRevision) {
                endRevision();
            }
            add(keyIndex.get(version.key()), version);
            if (version.modRevision() >= compacted) {
                changes.add(version);
            }
            if (version.modRevision() == compacted) {
                changes.markVisited();
            }
        }
        if (revision >= currentRevision) {
            endRevision(); // even if that revision has no version
        }
    }

    /** The current version of the key; null if it does not exist. */
    @Nullable KeyValue liveVersion(Key key) {
        KeyHistory history = keyIndex.get(key);
        KeyValue newest = history == null ? null : history.newest();
        return newest == null || newest.isTombstone() ? null : newest;
    }

    /** The revision being written if it has a version yet, otherwise the one before. */
    long revision() {
        return changed ? currentRevision : currentRevision - 1;
    }

    /** The changes from {@code revision} on. The caller must have pinned it. */
    ChangeLog.Cursor changes(long revision) {
        return changes.cursorFrom(revision);
    }

    /** A view that includes the unpublished writes. */
    RevisionView view() {
        return new RevisionView(keyIndex, currentRevision);
    }

    /** Ends the current revision if it has any version, and returns the last completed revision. */
    long commit() {
        deletedRanges.clear();
        if (changed) {
            endRevision();
        }
        return currentRevision - 1;
    }

    private void endRevision() {
        sizes.endRevision(currentRevision);
        currentRevision++;
        changed = false;
    }

    void compact(long revision) {
        sizes.compact(revision);
    }

    long keys() {
        return sizes.keys();
    }

    long compactedBytes() {
        return sizes.compactedBytes();
    }

    long bytes() {
        return sizes.bytes() + leases.bytes();
    }

    /**
     * Whether {@link #collectOne} has an unvisited change at or below {@code floor}. Changes that
     * were visited at an earlier floor need no check of their own, as any higher floor has an
     * unvisited change after them.
     */
    boolean hasGarbage(long floor) {
        KeyValue unvisited = changes.oldestUnvisited();
        return unvisited != null && unvisited.modRevision() <= floor;
    }

    /**
     * Visits one change and removes the versions of its key that a compaction at {@code floor}
     * discards. Every such version is a change in the log or was replaced by one. Changes at the
     * floor itself stay for watchers, and are visited again once the floor has risen.
     */
    void collectOne(long floor) {
        KeyValue oldest = changes.oldest();
        KeyValue unvisited = changes.oldestUnvisited();
        if (oldest == null) {
            return;
        }
        if (oldest.modRevision() < floor) {
            if (unvisited != null && changes.isOldestUnvisited()) {
                changes.markVisited();
            }
            changes.removeOldest();
            trim(oldest.key(), floor);
        } else if (unvisited != null) {
            changes.markVisited();
            trim(unvisited.key(), floor);
        }
    }

    private void trim(Key key, long floor) {
        KeyHistory history = keyIndex.get(key);
        if (history != null && history.trim(floor)) {
            keyIndex.remove(key);
        }
    }
}
