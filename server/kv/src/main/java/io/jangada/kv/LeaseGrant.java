package io.jangada.kv;

/**
 * Grants a lease. The result is a {@link Result.Done}, or {@link Refusal#LEASE_EXISTS}.
 *
 * @param id chosen by the proposer; not 0
 * @param ttl the time to live in seconds, from 1 to {@link RequestValidator#TTL_MAX}
 */
public record LeaseGrant(long id, long ttl) implements Command {}
