package io.jangada.client;

/**
 * A member's status together with the versions that Jangada reports in addition to etcd's. etcd and
 * Jangada 0.4.0 report none of them.
 *
 * @param jangadaVersion the member's release, such as {@code 0.5.0}; empty if not reported
 * @param clusterVersion the cluster version that the member has applied, which decides the formats
 *     that it writes; 0 if not reported
 * @param maxClusterVersion the highest cluster version that the member's release and its {@code
 *     --max-cluster-version} allow; 0 if not reported
 * @param historyId the unsigned ID of the history that the store belongs to, which changes at each
 *     restore and forced recovery; 0 while the store has none
 */
public record VersionedStatus(
        MemberStatus status,
        String jangadaVersion,
        int clusterVersion,
        int maxClusterVersion,
        long historyId) {

    /** Returns whether the member reported Jangada's versions. */
    public boolean hasVersions() {
        return !jangadaVersion.isEmpty();
    }
}
