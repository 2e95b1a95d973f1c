package io.jangada.server.kubernetes;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.embedded.internal.host.SeedClient;
import io.jangada.raft.ServerId;
import io.jangada.server.config.StartupException;
import io.jangada.server.config.StatefulSetConfig;
import io.jangada.transport.Joining;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Decides how a pod that is not a member becomes one. It asks the leader to add it under a new ID.
 * Only pod 0 founds a cluster, and only if none has existed and all other pods ask to join.
 */
public final class ClusterEntry {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** What the data directory of a pod that is not a member holds. */
    public enum Volume {
        /** Nothing, or a restored backup on which no member has started. */
        UNUSED,
        /** Nothing, and the settings say that the cluster exists. */
        EMPTY_OF_EXISTING_CLUSTER,
        /** The data of a member that was removed. */
        REMOVED
    }

    sealed interface Decision {}

    record Found() implements Decision {}

    record Join(ClusterRecord record) implements Decision {}

    record Wait(String reason) implements Decision {}

    private final StatefulSetConfig set;
    private final StatefulSetApi api;
    private final PeerSurvey peers;

    /** Each start draws another, so no two data directories ever have the same ID. */
    private final ServerId id;

    ClusterEntry(StatefulSetConfig set, StatefulSetApi api, PeerSurvey peers, ServerId id) {
        this.set = set;
        this.api = api;
        this.peers = peers;
        this.id = id;
    }

    public static ClusterEntry of(StatefulSetConfig set, SeedClient seeds) {
        ServerId id = new ServerId(new SecureRandom().nextLong(1, Long.MAX_VALUE));
        return new ClusterEntry(set, new KubernetesClient(set), PeerSurvey.of(set, seeds), id);
    }

    /** Whether a majority of the record's cluster reports a configuration without its member. */
    public boolean confirmsRemoval(ClusterRecord record) {
        return peers.confirmsAbsence(
                peer -> peer.clusterId() == record.clusterId(),
                peer -> peer.members().all().contains(record.memberId()));
    }

    /**
     * Waits without a limit, and logs why. Returns the record with which the pod joins, or null if
     * it is to found the cluster.
     */
    public @Nullable ClusterRecord await(Volume volume, HostEnvironment environment)
            throws StartupException {
        WaitLog log = new WaitLog(environment.clock());
        while (true) {
            switch (decide(volume)) {
                case Found() -> {
                    return null;
                }
                case Join(ClusterRecord record) -> {
                    return record;
                }
                case Wait(String reason) -> log.report(set.ownName() + " is waiting: " + reason);
            }
            pause(environment);
        }
    }

    /** Waits until Kubernetes has recorded the founding, which has to precede the first write. */
    public void recordFounding(HostEnvironment environment) throws StartupException {
        WaitLog log = new WaitLog(environment.clock());
        while (true) {
            try {
                api.update(MembershipState::asFounded);
                return;
            } catch (IOException failed) {
                log.report("cannot record that the cluster is founded: " + failed.getMessage());
            }
            pause(environment);
        }
    }

    private static void pause(HostEnvironment environment) throws StartupException {
        if (!environment.pause(POLL_INTERVAL)) {
            throw new StartupException("the start was interrupted");
        }
    }

    Decision decide(Volume volume) {
        Predicate<Joining> listsPod = peer -> peer.members().all().contains(id);
        Map<String, Joining> responses = peers.ask(listsPod);
        Joining added = responses.values().stream().filter(listsPod).findAny().orElse(null);
        if (added != null) {
            return new Join(ClusterRecord.joined(added.initialCluster(), id, added));
        }
        try {
            return foundOrRequest(volume, responses);
        } catch (IOException failed) {
            return new Wait(String.valueOf(failed.getMessage()));
        }
    }

    private Decision foundOrRequest(Volume volume, Map<String, Joining> responses)
            throws IOException {
        int wanted = Math.min(api.replicas(), StatefulSetConfig.MEMBERS_MAX);
        if (set.ordinal() >= wanted) {
            return new Wait("only the first %d pods are members".formatted(wanted));
        }
        MembershipState state = api.update(UnaryOperator.identity());
        boolean hasExisted = state.founded() || !responses.isEmpty();
        if (!hasExisted && volume != Volume.UNUSED) {
            // Without a join request, this pod also keeps pod 0 from founding a cluster.
            return new Wait(
                    volume == Volume.REMOVED
                            ? "it has the data of a removed member, and no member responds; for a"
                                    + " new cluster, delete its volume"
                            : "--initial-cluster-state is existing, and no member responds");
        }
        if (!hasExisted && set.ordinal() == 0) {
            List<String> unknown =
                    IntStream.range(1, wanted)
                            .mapToObj(set::podName)
                            .filter(pod -> !state.joinRequests().containsKey(pod))
                            .toList();
            return unknown.isEmpty()
                    ? new Found()
                    : new Wait(
                            "it founds a cluster only when all other pods have started without"
                                    + " data, and these have not: "
                                    + String.join(", ", unknown));
        }
        api.update(current -> current.withJoinRequest(set.ownName(), id));
        return new Wait(
                hasExisted
                        ? describeCluster(responses)
                        : set.podName(0) + " has not founded the cluster yet");
    }

    private String describeCluster(Map<String, Joining> responses) {
        if (responses.values().stream().anyMatch(one -> SeedClient.hasMajority(one, responses))) {
            return "it has asked the leader to add it; the leader's log says what delays that";
        }
        return ("it has no current data, and no quorum of the other members responds (responding:"
                    + " %s). It founds no cluster, because one has existed. If this lasts, bring"
                    + " the others back, or restore a backup if a majority of the volumes is lost")
                .formatted(responses.isEmpty() ? "none" : String.join(", ", responses.keySet()));
    }
}
