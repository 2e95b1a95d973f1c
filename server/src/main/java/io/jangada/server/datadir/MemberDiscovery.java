package io.jangada.server.datadir;

import io.jangada.raft.ServerId;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.StartupException;
import io.jangada.server.peer.NettyPeerSockets;
import io.jangada.transport.Joining;
import io.jangada.transport.PeerTls;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Asks the members of a cluster whether their configuration contains a given member. A lagging
 * follower does not know a newly added member yet, so a negative result counts only after all
 * members have given it for a second, or some have for ten seconds.
 */
final class MemberDiscovery {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /**
     * How long to retry while some member does not respond; it may be the only one that is current.
     */
    private static final Duration PARTIAL_RESPONSE_WAIT = Duration.ofSeconds(10);

    /**
     * How long to retry once all members respond. The leader is among them, and its heartbeats
     * update the others.
     */
    private static final Duration FULL_RESPONSE_WAIT = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /** The peers to query. Grows by the peers that responses name. */
    private final Set<MemberUrl> urls;

    private final @Nullable PeerTls tls;
    private final long clusterId;
    private final Predicate<Joining> containsMember;

    /**
     * Creates a discovery that starts with the peers at {@code urls}.
     *
     * @param clusterId the expected cluster ID, or 0 for any
     * @param containsMember whether a response contains the member in question
     */
    MemberDiscovery(
            Collection<MemberUrl> urls,
            @Nullable PeerTls tls,
            long clusterId,
            Predicate<Joining> containsMember) {
        this.tls = tls;
        this.urls = new LinkedHashSet<>(urls);
        this.clusterId = clusterId;
        this.containsMember = containsMember;
    }

    /** The outcome of a discovery. */
    sealed interface Result {}

    record Found(MemberUrl peer, Joining response) implements Result {}

    /**
     * No response contains the member.
     *
     * @param confirmed whether a majority of some configuration's voters responded with that same
     *     configuration. No later one is committed then, so the responses are not merely out of
     *     date
     */
    record NotFound(MemberUrl peer, boolean confirmed) implements Result {}

    /** No peer responded. */
    record NoResponse(String reason) implements Result {}

    /**
     * Queries the peers repeatedly until the result is reliable.
     *
     * @param noResponseTimeout how long to retry while no peer responds
     */
    Result discover(Duration noResponseTimeout) throws StartupException {
        long startNanos = System.nanoTime();
        while (true) {
            Round round = new Round();
            for (MemberUrl url : List.copyOf(urls)) {
                round.query(url);
            }
            Duration wait =
                    switch (round.result) {
                        case Found _ -> Duration.ZERO;
                        case NotFound _ ->
                                round.isComplete() ? FULL_RESPONSE_WAIT : PARTIAL_RESPONSE_WAIT;
                        case NoResponse _ -> noResponseTimeout;
                    };
            if (System.nanoTime() - startNanos >= wait.toNanos()) {
                return round.result;
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /** Queries each URL once, and stops early when a response contains the member. */
    private final class Round {
        private final Map<MemberUrl, Joining> responses = new HashMap<>();
        private final Set<List<MemberUrl>> members = new HashSet<>();
        private Result result = new NoResponse("");

        void query(MemberUrl url) throws StartupException {
            if (result instanceof Found) {
                return;
            }
            try {
                Joining response =
                        Joining.fetch(
                                url.peerAddress(), tls, REQUEST_TIMEOUT, NettyPeerSockets::new);
                if (clusterId != 0 && response.clusterId() != clusterId) {
                    throw new IOException("the peer belongs to another cluster");
                }
                responses.put(url, response);
                result =
                        containsMember.test(response)
                                ? new Found(url, response)
                                : new NotFound(url, isConfirmed());
                for (List<String> texts : response.addresses().urls().values()) {
                    List<MemberUrl> member =
                            MemberUrl.parseList("initial-cluster", String.join(",", texts));
                    members.add(member);
                    urls.addAll(member);
                }
            } catch (IOException failure) {
                if (result instanceof NoResponse) {
                    result =
                            new NoResponse(
                                    url
                                            + " did not return the member list: "
                                            + failure.getMessage());
                }
            }
        }

        private boolean isConfirmed() throws StartupException {
            for (Joining response : responses.values()) {
                if (hasMajority(response)) {
                    return true;
                }
            }
            return false;
        }

        private boolean hasMajority(Joining response) throws StartupException {
            int agreeing = 0;
            for (ServerId voter : response.members().voters()) {
                List<String> texts = response.addresses().urls().getOrDefault(voter, List.of());
                boolean agrees =
                        !texts.isEmpty()
                                && MemberUrl.parseList("initial-cluster", String.join(",", texts))
                                        .stream()
                                        .anyMatch(url -> response.equals(responses.get(url)));
                agreeing += agrees ? 1 : 0;
            }
            return !response.members().isJoint()
                    && agreeing > response.members().voters().size() / 2;
        }

        /** Whether every member that a response names has responded itself. */
        boolean isComplete() {
            return members.stream().allMatch(one -> one.stream().anyMatch(responses::containsKey));
        }
    }
}
