package io.jangada.kv.internal.command;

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
     * Returns whether to reject a command that may add {@code cost} to a store of {@code bytes},
     * and raises the alarm if that would reach the quota.
     */
    boolean rejects(long cost, long bytes, long quotaBytes) {
        if (cost > 0 && !full && bytes + cost >= quotaBytes) {
            full = true;
        }
        return cost > 0 && full;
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

    /** The most bytes that a transaction may add; 0 exactly if it has no put in any branch. */
    static long cost(Txn txn) {
        return Math.max(cost(txn.success()), cost(txn.failure()));
    }

    private static long cost(List<Operation> branch) {
        long cost = 0;
        for (int i = 0; i < branch.size(); i++) {
            if (branch.get(i) instanceof Put put) {
                cost += SizeAccounting.cost(put.key(), put.value());
            } else if (branch.get(i) instanceof Txn nested) {
                cost += cost(nested);
            }
        }
        return cost;
    }
}
