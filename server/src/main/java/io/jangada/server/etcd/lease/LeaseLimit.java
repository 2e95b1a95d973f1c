package io.jangada.server.etcd.lease;

import io.grpc.Status;
import io.jangada.kv.Store;
import io.jangada.server.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

/**
 * Limits the number of leases, which stay on the heap when the store is on disk. The member that
 * would propose a grant decides, so grants in flight can exceed the limit a little.
 *
 * @param advice tells the operator how to get more memory
 */
public record LeaseLimit(long leasesMax, String advice) {
    /** The heap of one lease on the leader: in the store, in the expirer and in their copies. */
    private static final int LEASE_BYTES = 320;

    private static final int HEAP_DIVISOR = 8;

    public static LeaseLimit ofBudget() {
        MemoryBudget budget = MemoryBudget.current();
        return new LeaseLimit(budget.heapBytes() / HEAP_DIVISOR / LEASE_BYTES, budget.advice());
    }

    /**
     * Returns the error for one more grant, or null if there is room. A store on the heap counts
     * its leases against its quota instead.
     */
    public @Nullable Status check(Store store) {
        if (!store.isOnDisk() || store.leaseCount() < leasesMax) {
            return null;
        }
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "etcdserver: too many leases: this member has memory for %d; attach several keys to one lease, revoke leases, or %s"
                        .formatted(leasesMax, advice));
    }
}
