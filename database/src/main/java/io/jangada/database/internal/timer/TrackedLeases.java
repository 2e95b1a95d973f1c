package io.jangada.database.internal.timer;

import io.jangada.kv.Lease;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The leader's leases in one array, ordered by id like the store's, so that one pass compares the
 * two. A hash map would take almost as much heap as the leases. Owned by the timer thread.
 */
final class TrackedLeases {
    private final List<TrackedLease> byId = new ArrayList<>();

    /** Includes the leases that were dropped since {@link #removeDropped}. */
    int size() {
        return byId.size();
    }

    TrackedLease get(int index) {
        return byId.get(index);
    }

    /** Returns null also for a dropped lease. */
    @Nullable TrackedLease find(long id) {
        int low = 0;
        int high = byId.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            TrackedLease lease = byId.get(middle);
            if (lease.id == id) {
                return lease.dropped ? null : lease;
            } else if (lease.id < id) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return null;
    }

    void clear() {
        byId.clear();
    }

    void removeDropped() {
        byId.removeIf(lease -> lease.dropped);
    }

    /**
     * Makes the tracked grants those of {@code stored}, which is ordered by id.
     *
     * @param track creates the state of a new grant
     * @param drop marks a grant that has ended as dropped
     */
    void sync(
            List<Lease> stored, Function<Lease, TrackedLease> track, Consumer<TrackedLease> drop) {
        removeDropped();
        List<TrackedLease> added = new ArrayList<>();
        int next = 0;
        for (Lease lease : stored) {
            boolean isTracked = false;
            while (next < byId.size() && byId.get(next).id <= lease.id()) {
                TrackedLease old = byId.get(next++);
                isTracked = old.id == lease.id() && old.number == lease.number();
                if (!isTracked) {
                    drop.accept(old);
                }
            }
            if (!isTracked) {
                added.add(track.apply(lease));
            }
        }
        byId.subList(next, byId.size()).forEach(drop);
        removeDropped();
        merge(added);
    }

    /** Merges in place from the end, because a new array for each grant would burden the heap. */
    private void merge(List<TrackedLease> added) {
        int old = byId.size() - 1;
        byId.addAll(added);
        for (int fresh = added.size() - 1; fresh >= 0; ) {
            int target = old + fresh + 1;
            boolean isOldLast = old >= 0 && byId.get(old).id > added.get(fresh).id;
            byId.set(target, isOldLast ? byId.get(old--) : added.get(fresh--));
        }
    }
}
