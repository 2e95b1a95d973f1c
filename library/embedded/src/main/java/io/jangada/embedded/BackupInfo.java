package io.jangada.embedded;

import io.jangada.embedded.internal.Arguments;

import java.time.Instant;

/**
 * Describes an intact backup. {@link #toString} gives one line for a log.
 *
 * @param cluster the name of the cluster that the backup was taken from
 * @param clusterId that cluster's id, in hexadecimal
 * @param memberId the member that took the backup
 * @param clusterVersion the cluster version at {@link #index}, at which a restored cluster starts
 * @param index the last log index that the backup includes
 * @param term the member's term when it took the backup. A restored cluster's terms are higher
 * @param unappliedEntries how many entries the member's log had after {@link #index}. If the backup
 *     is not {@linkplain #isLinearizable linearizable}, they may have been acknowledged before it
 *     began
 * @param isLinearizable whether the backup includes every command that was acknowledged before it
 *     began
 * @param createdAt when the backup was taken, by the member's clock
 * @param stateBytes the size of the state machine's snapshot, in bytes
 * @param sha256 the SHA-256 of all but the file's last 32 bytes, in hexadecimal
 */
public record BackupInfo(
        String cluster,
        String clusterId,
        long memberId,
        int clusterVersion,
        long index,
        long term,
        long unappliedEntries,
        boolean isLinearizable,
        Instant createdAt,
        long stateBytes,
        String sha256) {

    @Override
    public String toString() {
        String recency =
                isLinearizable()
                        ? "linearizable"
                        : "not linearizable, without the last %d entries of the member's log"
                                .formatted(unappliedEntries());
        return "backup of cluster %s (%s) at index %d, cluster version %d, %d bytes of state, taken by member %d at %s, %s"
                .formatted(
                        Arguments.quote(cluster()),
                        clusterId(),
                        index(),
                        clusterVersion(),
                        stateBytes(),
                        memberId(),
                        createdAt(),
                        recency);
    }
}
