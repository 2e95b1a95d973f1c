package io.jangada.kv.internal.command;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Disarm;
import io.jangada.kv.Fork;
import io.jangada.kv.LeaseCheckpoint;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseKeeper;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.mvcc.SizeAccounting;

import java.util.List;

/**
 * The storage quota alarm (etcd's NOSPACE), which stops writes before the heap is full. Once one
 * write is rejected, all are until the store is below 90% of the quota; without that hysteresis a
 * store at its limit would accept every other write.
 */
final class QuotaAlarm {

    private volatile boolean full;

    QuotaAlarm(boolean full) {
        this.full = full;
    }

    /**
     * Raises or clears the alarm for a store of {@code bytes}, and returns whether to reject the
     * command.
     */
    boolean updateAndReject(Command command, long bytes, long quotaBytes) {
        clearIfBelowQuota(bytes, quotaBytes);
        long cost = cost(command);
        if (cost == 0) {
            return false;
        }
        if (!full && bytes + cost >= quotaBytes) {
            full = true;
        }
        return full;
    }

    void clearIfBelowQuota(long bytes, long quotaBytes) {
        if (full && bytes < quotaBytes - quotaBytes / 10) {
            full = false;
        }
    }

    /** Clears the alarm at an operator's request. */
    void disarm() {
        full = false;
    }

    boolean isFull() {
        return full;
    }

    /**
     * The most bytes that a command may add; 0 exactly if it is not a lease grant and has no put in
     * any branch.
     */
    private static long cost(Command command) {
        return switch (command) {
            case Put put -> SizeAccounting.cost(put.key(), put.value());
            case Txn txn -> Math.max(cost(txn.success()), cost(txn.failure()));
            case LeaseGrant _ -> LeaseTable.OVERHEAD;
            case DeleteRange _,
                    Compact _,
                    LeaseRevoke _,
                    LeaseKeeper _,
                    LeaseCheckpoint _,
                    Disarm _,
                    Fork _ ->
                    0;
        };
    }

    private static long cost(List<Operation> branch) {
        long cost = 0;
        for (int i = 0; i < branch.size(); i++) {
            if (branch.get(i) instanceof Command command) {
                cost += cost(command);
            }
        }
        return cost;
    }
}
