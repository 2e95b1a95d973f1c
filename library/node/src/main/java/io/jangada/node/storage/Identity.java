package io.jangada.node.storage;

import io.jangada.raft.ServerId;
import io.jangada.raft.internal.check.Check;

/**
 * Identifies the cluster and the member that a directory belongs to.
 *
 * @param clusterId the cluster's id; recovery refuses a directory that has another one
 * @param memberId the member's id; recovery refuses a directory that has another one
 * @param incarnation a random non-zero number chosen when the directory is created, so that a
 *     member whose disk was wiped is not mistaken for its former self. The expected value is used
 *     only for a new directory
 * @param bootEpoch the number of starts, incremented durably at each one; 0 in an expected identity
 * @param initialCluster the members as configured at the first start, at most 2048 bytes of UTF-8.
 *     The expected value is used only for a new directory
 */
public record Identity(
        long clusterId,
        ServerId memberId,
        long incarnation,
        long bootEpoch,
        String initialCluster) {
    public Identity {
        Check.that(incarnation != 0, "incarnation must not be 0");
        Check.that(bootEpoch >= 0, "bootEpoch must not be negative, was " + bootEpoch);
    }

    /** Returns the identity to check an existing directory against, or to write into a new one. */
    public static Identity expected(
            long clusterId, ServerId memberId, long incarnation, String initialCluster) {
        return new Identity(clusterId, memberId, incarnation, 0, initialCluster);
    }
}
