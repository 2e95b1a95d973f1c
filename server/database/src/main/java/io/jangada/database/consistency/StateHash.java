package io.jangada.database.consistency;

/**
 * The hash of a member's store after one log entry.
 *
 * @param compactRevision -1 if the store was never compacted
 * @param digest the start of the SHA-256 of the keys' uncompacted versions, the leases, the users
 *     and the roles
 */
public record StateHash(long revision, long compactRevision, long digest) {
    @Override
    public String toString() {
        return "hash %016x at revision %d, compacted to %d"
                .formatted(digest, revision, Math.max(0, compactRevision));
    }
}
