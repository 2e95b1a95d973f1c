package io.jangada.kv;

import java.util.List;

/**
 * Records the remaining time of leases, so that a new leader does not restart their full TTL.
 * Leases that no longer exist are skipped. The result is a {@link Result.Done}, or {@link
 * Refusal#NOT_KEEPER}.
 *
 * @param keeper the id of the proposing {@link LeaseKeeper}
 * @param lastGrant as in {@link LeaseRevoke}; leases that were granted later are skipped
 */
public record LeaseCheckpoint(long keeper, List<Remaining> leases, long lastGrant)
        implements Command {

    public LeaseCheckpoint {
        leases = List.copyOf(leases);
    }

    public LeaseCheckpoint(long keeper, List<Remaining> leases) {
        this(keeper, leases, 0);
    }

    /**
     * The remaining time of one lease.
     *
     * @param seconds clamped to the range from 0 to the lease's TTL
     */
    public record Remaining(long id, long seconds) {}
}
