package io.jangada.server.kubernetes;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Clock;
import io.jangada.node.FollowerStatus;
import io.jangada.node.Node;
import io.jangada.node.Part;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.StatefulSetConfig;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Carries out the steps of {@link MembershipPlanner} while this member leads, one in each turn. A
 * turn waits for Kubernetes and for the change.
 */
public final class MembershipReconciler implements Part {
    private static final System.Logger LOG = System.getLogger(MembershipReconciler.class.getName());
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final StatefulSetConfig set;
    private final StatefulSetApi api;
    private final Replica replica;
    private final Node<?> node;
    private final WaitLog log;

    /** Whether Kubernetes knows that this pod has a member, and that its cluster exists. */
    private boolean announced;

    /** The commit index at the end of the previous turn, which a healthy follower has by now. */
    private long earlierCommitIndex;

    public MembershipReconciler(StatefulSetConfig set, Replica replica, Clock clock) {
        this.set = set;
        this.api = new KubernetesClient(set);
        this.replica = replica;
        this.node = replica.node();
        this.log = new WaitLog(clock);
    }

    @Override
    public boolean turn() {
        ServerId leader = replica.leader();
        boolean leads = replica.self().equals(leader);
        try {
            if (leads || !announced) {
                MembershipState state = announce(leader != null);
                if (leads) {
                    reconcile(state);
                }
            }
        } catch (IOException failed) {
            log.report("the members cannot follow the StatefulSet: " + failed.getMessage());
        }
        earlierCommitIndex = node.status().commitIndex();
        return false;
    }

    @Override
    public long patience(long usual) {
        return Math.min(usual, INTERVAL_NANOS);
    }

    /**
     * A join request left by an earlier start would get this member replaced at its next restart.
     * Restored members have no cluster before their first leader, and the rest still need the file.
     */
    private MembershipState announce(boolean hasLeader) throws IOException {
        MembershipState state =
                api.update(current ->
                        (hasLeader ? current.asFounded() : current)
                                .withoutJoinRequest(set.ownName()));
        announced = hasLeader;
        return state;
    }

    private void reconcile(MembershipState state) throws IOException {
        int replicas = api.replicas();
        MemberView view = replica.memberView();
        Members members = view.members();
        Set<ServerId> responsive = new HashSet<>(Set.of(replica.self()));
        Set<ServerId> healthy = new HashSet<>(responsive);
        for (FollowerStatus follower : node.followers()) {
            if (follower.isResponsive()) {
                responsive.add(follower.id());
                if (follower.matchIndex() >= Math.max(1, earlierCommitIndex)) {
                    healthy.add(follower.id());
                }
            }
        }
        if (!replica.self().equals(replica.leader())) {
            return; // Only a leader knows its followers.
        }
        Map<String, ServerId> requests = new HashMap<>(state.joinRequests());
        requests.values().removeIf(node::isRemoved);
        MembershipPlanner planner =
                new MembershipPlanner(
                        set,
                        replicas,
                        requests,
                        members,
                        view.addresses(members),
                        replica.self(),
                        responsive,
                        healthy);
        switch (planner.next()) {
            case MembershipPlanner.Idle() -> {}
            case MembershipPlanner.Blocked(String reason) -> log.report(reason);
            case MembershipPlanner.TransferLeadership(ServerId to) -> {
                log.report("this pod was scaled away; transferring leadership to " + to);
                var _ = node.transferLeadership(to).join();
            }
            case MembershipPlanner.Change(var change, String description) -> {
                LOG.log(Level.INFO, description);
                ChangeOutcome outcome =
                        node.changeMembers(members, change.applyTo(members, view::addresses))
                                .join();
                if (!(outcome instanceof ChangeOutcome.Changed)) {
                    log.report("the membership change has to be tried again: " + outcome);
                }
            }
        }
    }
}
