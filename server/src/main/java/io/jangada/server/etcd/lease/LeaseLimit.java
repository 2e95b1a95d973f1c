package io.jangada.server.etcd.lease;

import io.grpc.Status;
import io.jangada.kv.Store;
import io.jangada.server.memory.HeapPool;
import io.jangada.server.memory.HeapPool.Use;
import io.jangada.server.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.function.Supplier;

/**
 * Limits the number of leases, which stay on the heap when the store is on disk. Only the member
 * that would propose a grant decides. A grant in the log or in a snapshot is always applied, so
 * members with different heaps have the same leases.
 */
public final class LeaseLimit {
    private static final System.Logger LOG = System.getLogger(LeaseLimit.class.getName());

    /** The heap of one lease on the leader: in the store and in the expirer. */
    public static final int LEASE_BYTES = 112;

    private LeaseLimit() {}

    /** Makes the leases draw on {@code pool}, and warns if the store has too many already. */
    public static void track(HeapPool pool, Supplier<Store> stores) {
        pool.track(Use.LEASES, () -> LEASE_BYTES * countedLeases(stores.get()));
        String warning = describeExcess(pool, countedLeases(stores.get()));
        if (warning != null) {
            LOG.log(Level.WARNING, warning);
        }
    }

    /** A store on the heap counts its leases against its quota instead. */
    private static long countedLeases(Store store) {
        return store.isOnDisk() ? store.leaseCount() : 0;
    }

    /** An upgrade, a restore or a lower budget can leave more leases than the member grants. */
    static @Nullable String describeExcess(HeapPool pool, long leases) {
        long leasesMax = pool.bytesMax(Use.LEASES) / LEASE_BYTES;
        return leases <= leasesMax
                ? null
                : ("the store has %d leases, but this member has memory for %d; it keeps them all,"
                                + " grants no more, and may run out of heap as the leader; %s")
                        .formatted(leases, leasesMax, MemoryBudget.current().advice());
    }

    /** Returns the error for one more grant, or null if there is room. */
    public static @Nullable Status check(HeapPool pool, Store store) {
        if (!store.isOnDisk() || pool.freeBytes(Use.LEASES) >= LEASE_BYTES) {
            return null;
        }
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: too many leases: this member has %d, and no memory for more beside its watchers and calls; attach several keys to one lease, revoke leases, or %s"
                        .formatted(store.leaseCount(), MemoryBudget.current().advice()));
    }
}
