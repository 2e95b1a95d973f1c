package io.jangada.node.internal.membership;

import io.jangada.node.Config;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Takes a membership change from its request through its checks to the protocol, and raises the
 * cluster version. Owned by the driver.
 */
public final class MembershipCoordinator {
    private static final System.Logger LOG =
            System.getLogger(MembershipCoordinator.class.getName());

    public final MembershipChanges changes;
    public final MembershipTracker tracker;
    public final ClusterVersionRaiser versionRaiser;

    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final Raft raft;

    private final VersionTracker versions;

    /** The members that this leader has warned of, because they cannot read its snapshot. */
    private final Set<ServerId> refusedReaders = new HashSet<>();

    public MembershipCoordinator(
            MemberContext<?> member, ProtocolRunner runner, VersionTracker versions) {
        Config config = member.config();
        NodeState state = member.applier().state();
        this.member = member;
        this.runner = runner;
        this.raft = runner.protocol().core();
        this.changes =
                new MembershipChanges(
                        member.boot(),
                        config.requestTimeout(),
                        (to, message) -> member.sender().send(to, message, List.of()),
                        change -> runner.step(new ProtocolInput.ChangeSubmitted(change)));
        this.tracker = new MembershipTracker(member, changes::onCommitted);
        member.inbox().findRemovedWith(tracker::isRemoved);
        this.versions = versions;
        this.versionRaiser =
                new ClusterVersionRaiser(
                        config.self(),
                        state,
                        versions,
                        member.electionTimeoutNanos(),
                        this::startReadRound,
                        member.inbox().bootGuard()::hasMet);
    }

    public void onRequested(DriverInbox.ChangeRequested change) {
        changes.begin(change, member.clock().now(), runner.leader(), raft.durableTerm());
    }

    public void onForwarded(ServerId from, Message.ChangeMembers request) {
        changes.onRequest(from, request, member.clock().now(), runner.leader().isSelf());
    }

    /**
     * Steps the core with a change that the protocol has admitted, unless it adds an unusable
     * member.
     */
    public void onReviewed(Input.ChangeMembers change, boolean admitted) {
        Refusal why = admitted ? check(change.expected(), change.next()) : Refusal.NOT_CAUGHT_UP;
        if (why == null) {
            runner.stepCore(change);
        } else {
            changes.complete(change.ticket(), why, raft.durableTerm());
        }
    }

    private @Nullable Refusal check(Members expected, Members next) {
        if (!expected.equals(raft.members())) {
            return null; // The core refuses it.
        }
        Set<ServerId> added = next.all();
        added.removeAll(expected.all());
        for (ServerId id : added) {
            if (!member.transport().hasAddress(id, next) || tracker.isRemoved(id, expected)) {
                return Refusal.BAD_CONFIGURATION;
            }
        }
        // The entries of earlier terms may hold further removals.
        return added.isEmpty() || isCaughtUpLeader() ? null : Refusal.CHANGE_UNDER_WAY;
    }

    /** Returns whether {@code peer} can read a snapshot, and warns once if it cannot. */
    public boolean checkSnapshotReader(ServerId peer) {
        String name = "member " + member.inbox().bootGuard().wording().id(peer);
        String gap = member.inbox().codecs().checkSnapshotReader(peer, name);
        if (gap != null && refusedReaders.add(peer)) {
            member.log().log(
                    LOG,
                    Level.WARNING,
                    "a member gets no snapshot: the cluster " + gap + "; upgrade that member");
        }
        return gap == null;
    }

    private void startReadRound() {
        var _ = member.reads().offerWithoutApply();
    }

    public void promote(Members next) {
        onRequested(
                new DriverInbox.ChangeRequested(raft.members(), next, new CompletableFuture<>()));
    }

    /** Whether {@link ClusterVersionRaiser#raiseIfAllowed} may be called, and may have work. */
    public boolean mayRaiseVersion() {
        return versionRaiser.allowsHigherVersion() && isCaughtUpLeader();
    }

    private boolean isCaughtUpLeader() {
        return runner.leader().isSelfAndCaughtUp(member.applier().lastApplied());
    }

    /** Whether a change, or the wait for the cluster version after a start, is in progress. */
    public boolean isBusy() {
        return changes.isBusy() || !versions.isSettled();
    }

    /** Whether the members or the cluster version may change with any commit or response. */
    public boolean isActive() {
        return isBusy() || tracker.isChanging() || versionRaiser.allowsHigherVersion();
    }

    public void onLeaderChanged() {
        refusedReaders.clear();
        versionRaiser.onLeaderChanged(member.clock().now());
        member.transport().leader(runner.leader().id());
    }
}
