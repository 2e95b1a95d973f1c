package io.jangada.kv.internal.mvcc;

import java.lang.invoke.VarHandle;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Tracks the revisions that readers have pinned, and the floor below which garbage collection may
 * remove versions.
 *
 * <p>A reader publishes its revision and then reads the floor; the writer publishes the floor and
 * then reads the pins. Whichever comes second sees the other, so no pinned version is ever removed.
 */
public final class PinRegistry {

    private final ConcurrentSkipListMap<Long, Integer> pinCounts = new ConcurrentSkipListMap<>();
    private final Queue<Runnable> unusedActions = new ConcurrentLinkedQueue<>();

    /** Versions that only revisions below this need may have been removed. */
    private volatile long floor = Long.MIN_VALUE;

    /** Pins a revision; returns false if its versions may already have been removed. */
    public boolean tryPin(long revision) {
        pinCounts.merge(revision, 1, Integer::sum);
        VarHandle.fullFence();
        if (revision >= floor) {
            return true;
        }
        release(revision);
        return false;
    }

    void release(long revision) {
        pinCounts.computeIfPresent(
                revision, (ignored, readers) -> readers == 1 ? null : readers - 1);
        runIfUnused();
    }

    /** Pins a revision that is protected already, by another pin or because the writer calls. */
    public void retain(long revision) {
        pinCounts.merge(revision, 1, Integer::sum);
    }

    /** Runs {@code action} once, as soon as nothing is pinned. */
    public void whenUnused(Runnable action) {
        unusedActions.add(action);
        runIfUnused();
    }

    private void runIfUnused() {
        // The atomic update of a pin count orders this read, so most releases need no fence.
        if (unusedActions.isEmpty()) {
            return;
        }
        VarHandle.fullFence();
        while (!unusedActions.isEmpty() && pinCounts.isEmpty()) {
            Runnable action = unusedActions.poll();
            if (action != null) {
                action.run();
            }
        }
    }

    /**
     * Raises the floor as far as the pins allow, at most to {@code revision}, and returns it. Only
     * the writer may call this.
     */
    public long raiseFloor(long revision) {
        long before = floor;
        if (before == revision) {
            return revision;
        }
        floor = revision;
        VarHandle.fullFence();
        Map.Entry<Long, Integer> oldest = pinCounts.firstEntry();
        if (oldest != null && oldest.getKey() < revision) {
            floor = Math.max(before, oldest.getKey());
        }
        return floor;
    }
}
