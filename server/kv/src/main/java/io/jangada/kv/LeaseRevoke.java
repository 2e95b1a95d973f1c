package io.jangada.kv;

/**
 * Ends a lease and deletes all its keys in one revision. The result is a {@link Result.Done},
 * {@link Refusal#LEASE_NOT_FOUND} or {@link Refusal#NOT_KEEPER}.
 *
 * @param keeper the id of the {@link LeaseKeeper} that found the lease expired; 0 for a client's
 *     revocation
 */
public record LeaseRevoke(long id, long keeper) implements Command {}
