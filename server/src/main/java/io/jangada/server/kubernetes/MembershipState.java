package io.jangada.server.kubernetes;

import io.jangada.raft.ServerId;

import java.util.HashMap;
import java.util.Map;

/**
 * What the pods tell each other through their ConfigMap, which outlives their volumes.
 *
 * @param founded whether the cluster has existed
 * @param joinRequests by the name of each pod without data, the member ID that it has drawn
 */
record MembershipState(boolean founded, Map<String, ServerId> joinRequests) {
    MembershipState {
        joinRequests = Map.copyOf(joinRequests);
    }

    MembershipState asFounded() {
        return new MembershipState(true, joinRequests);
    }

    MembershipState withJoinRequest(String pod, ServerId id) {
        Map<String, ServerId> next = new HashMap<>(joinRequests);
        next.put(pod, id);
        return new MembershipState(founded, next);
    }

    MembershipState withoutJoinRequest(String pod) {
        Map<String, ServerId> next = new HashMap<>(joinRequests);
        next.remove(pod);
        return new MembershipState(founded, next);
    }
}
