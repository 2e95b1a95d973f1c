package io.jangada.kv;

/**
 * A lease: when it ends, the keys attached to it are deleted. The store has no clock; the leader
 * tracks expiry.
 *
 * @param id never 0; may be reused after this lease has ended
 * @param number the grant's sequence number, from 1; never reused
 * @param ttl the granted time to live in seconds, which a renewal restores
 * @param remaining the seconds left at the last {@link LeaseCheckpoint}; {@code ttl} before the
 *     first
 */
public record Lease(long id, long number, long ttl, long remaining) {}
