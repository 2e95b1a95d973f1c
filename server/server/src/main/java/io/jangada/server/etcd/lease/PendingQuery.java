package io.jangada.server.etcd.lease;

import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.database.internal.timer.LeaseExpirer.LeaseQuery;

/**
 * A renewal or a time-to-live query on its way to the leader. Its owner holds the memory for it
 * until it has a result, which bounds their number.
 */
abstract class PendingQuery {
    /** A result in place of seconds: the query timed out, and its outcome is unknown. */
    static final long UNKNOWN = -3;

    final LeaseQuery query;

    /** Until when the {@link LeaseRenewalBatcher} retries it. */
    long deadlineNanos;

    PendingQuery(boolean renew, long id) {
        query = new LeaseQuery(renew, id);
    }

    /**
     * Receives the remaining seconds, {@link LeaseExpirer#GONE} or {@link #UNKNOWN}. Any thread.
     */
    abstract void onResult(long seconds);
}
