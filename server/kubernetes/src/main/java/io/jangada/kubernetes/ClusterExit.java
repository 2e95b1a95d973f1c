package io.jangada.kubernetes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;

/**
 * Delays the stop of a member whose pod is scaled away until the leader has removed it. Kubernetes
 * signals all such pods at once, and the removals need their votes.
 */
public final class ClusterExit {
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** How long a member tries to learn why it is stopped, before it assumes a restart. */
    static final Duration UNKNOWN_REASON_WAIT = Duration.ofSeconds(30);

    private final StatefulSetConfig set;
    private final StatefulSetApi api;
    private final PeerSurvey peers;
    private boolean scaledAway;

    public ClusterExit(StatefulSetConfig set, StatefulSetApi api, PeerSurvey peers) {
        this.set = set;
        this.api = api;
        this.peers = peers;
    }

    /** Returns null if the member may stop, {@code waited} after the signal. */
    public @Nullable String findReasonToStay(Duration waited) {
        try {
            int replicas = api.replicas();
            scaledAway = replicas > 0 && set.ordinal() >= replicas;
        } catch (StatefulSetApi.RefusedException _) {
            return null;
        } catch (IOException failed) {
            if (!scaledAway && waited.compareTo(UNKNOWN_REASON_WAIT) < 0) {
                return "this pod may have been scaled away, but " + failed.getMessage();
            }
        }
        // A member normally ends as soon as it is removed. One that the cluster refuses does not.
        return scaledAway && !isAbsent()
                ? "this pod was scaled away, and stays until the leader has removed its member"
                : null;
    }

    private boolean isAbsent() {
        return peers.confirmsAbsence(
                _ -> true, peer -> peer.addresses().urls().containsValue(set.ownPeerUrls()));
    }
}
