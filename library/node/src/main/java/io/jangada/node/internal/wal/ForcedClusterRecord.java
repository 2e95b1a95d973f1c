package io.jangada.node.internal.wal;

/**
 * Records in the identity file that the member was forced into a new single-member cluster.
 *
 * @param originalClusterId the cluster that the directory was created for; its files keep this id
 * @param previousClusterId the cluster that the member belonged to before the change
 * @param completed whether the log holds the new cluster's configuration; until then a normal start
 *     is refused
 */
public record ForcedClusterRecord(
        long originalClusterId, long previousClusterId, boolean completed) {}
