package io.jangada.node.internal.handshake;

import io.jangada.node.VersionSupport;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.lineage.BootClaim;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * What a member says about itself when it connects to a peer.
 *
 * @param to the id of the member that the caller expects; any number
 * @param incarnation the random id of the caller's data directory
 * @param belongsAt a committed index at which the caller was a member, or -1 if it knows none
 * @param clusterVersion the cluster version that the caller has applied
 * @param claim null from a member without a boot guard
 * @param partners the incarnations of the peers that have shared a log with the caller
 * @param hasLeader whether the caller knows a leader
 */
public record Hello(
        long clusterId,
        String initialCluster,
        ServerId from,
        long to,
        long incarnation,
        long belongsAt,
        VersionSupport versions,
        int clusterVersion,
        CodecSupport codec,
        @Nullable BootClaim claim,
        Map<ServerId, Long> partners,
        boolean hasLeader) {
    public Hello withBelongsAt(long index) {
        return new Hello(
                clusterId,
                initialCluster,
                from,
                to,
                incarnation,
                index,
                versions,
                clusterVersion,
                codec,
                claim,
                partners,
                hasLeader);
    }
}
