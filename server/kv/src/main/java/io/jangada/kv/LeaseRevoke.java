package io.jangada.kv;

/**
 * Ends a lease and deletes all its keys in one revision. The result is a {@link Result.Done},
 * {@link Refusal#LEASE_NOT_FOUND} or {@link Refusal#NOT_KEEPER}.
 *
 * @param keeper the id of the {@link LeaseKeeper} that found the lease expired; 0 for a client's
 *     revocation
 * @param lastGrant the {@linkplain Lease#number number} of the last grant that the keeper has seen,
 *     or 0 for any. A lease that was granted later with the same id counts as not found
 */
public record LeaseRevoke(long id, long keeper, long lastGrant) implements Command {
    public LeaseRevoke(long id, long keeper) {
        this(id, keeper, 0);
    }
}
