package io.jangada.node;

import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

/**
 * The handshake rule by which a {@link Transport} refuses a member that is too old or too new for
 * the cluster. It does no I/O, so the gRPC transport and the simulator run the same rule.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class VersionHandshake {
    private VersionHandshake() {}

    /**
     * Decides on the hello of a verified member. If it proves that this member is too old for its
     * cluster, this also tells {@code receiver}, which stops the member.
     *
     * @param peerClusterVersion the cluster version that the peer has applied
     * @return null to accept the peer, or else the reason. It names the member that is at fault by
     *     its id, so that it reads the same in the logs of both members
     */
    public static @Nullable String check(
            ServerId self,
            Transport.Receiver receiver,
            ServerId peer,
            VersionSupport peerSupport,
            int peerClusterVersion) {
        return check(self, self.toString(), receiver, peer, peerSupport, peerClusterVersion);
    }

    /** As above. {@code receiver} gets a reason in which this member is called {@code ownName}. */
    public static @Nullable String check(
            ServerId self,
            String ownName,
            Transport.Receiver receiver,
            ServerId peer,
            VersionSupport peerSupport,
            int peerClusterVersion) {
        // Either side may still be replaying its log, and the version never falls.
        int clusterVersion = Math.max(receiver.clusterVersion(), peerClusterVersion);
        VersionSupport own = receiver.versionSupport();
        if (clusterVersion > own.highest()) {
            receiver.versionUnsupported(tooOld(ownName, own, clusterVersion));
            return tooOld(self.toString(), own, clusterVersion);
        }
        if (clusterVersion > peerSupport.highest()) {
            return tooOld(peer.toString(), peerSupport, clusterVersion);
        }
        if (clusterVersion < peerSupport.lowest()) {
            return mismatch(peer.toString(), "too new", peerSupport, clusterVersion)
                    + "; start it with a release that supports cluster version "
                    + clusterVersion
                    + " until the cluster version has risen";
        }
        return null;
    }

    private static String tooOld(String member, VersionSupport support, int clusterVersion) {
        return mismatch(member, "too old", support, clusterVersion)
                + "; start it with a newer release";
    }

    private static String mismatch(
            String member, String fault, VersionSupport support, int clusterVersion) {
        return "member %s is %s: the cluster is at version %s, but %s"
                .formatted(member, fault, Integer.toString(clusterVersion), support.describe());
    }
}
