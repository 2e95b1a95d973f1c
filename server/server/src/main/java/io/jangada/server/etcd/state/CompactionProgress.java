package io.jangada.server.etcd.state;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks how far this member has deleted compacted history, for compactions that wait for it. They
 * do not wait for versions that a running read, backup, hash or slow watcher needs, nor for space
 * on a full disk. Thread-safe.
 */
public final class CompactionProgress {
    private final NavigableMap<Long, CompletableFuture<Void>> waiters = new TreeMap<>();

    /** Written under the lock, by the apply thread only. */
    private volatile long deletedRevision = Long.MIN_VALUE;

    /** Runs {@code callback} once the history before {@code revision} is deleted. */
    public void whenDeleted(long revision, Runnable callback) {
        CompletableFuture<?> _ = futureOf(revision).thenRun(callback);
    }

    private synchronized CompletableFuture<Void> futureOf(long revision) {
        return revision <= deletedRevision
                ? CompletableFuture.completedFuture(null)
                : waiters.computeIfAbsent(revision, _ -> new CompletableFuture<>());
    }

    /** Records that the store can delete nothing more before {@code compactRevision}. */
    void markDeleted(long compactRevision) {
        if (compactRevision > deletedRevision) {
            advanceTo(compactRevision).forEach(waiter -> waiter.complete(null));
        }
    }

    private synchronized List<CompletableFuture<Void>> advanceTo(long compactRevision) {
        deletedRevision = compactRevision;
        SortedMap<Long, CompletableFuture<Void>> due = waiters.headMap(compactRevision, true);
        List<CompletableFuture<Void>> removed = new ArrayList<>(due.values());
        due.clear();
        return removed;
    }
}
