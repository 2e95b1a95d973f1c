package io.jangada.node.internal.membership;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Config;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.context.KnownLeader;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.progress.FollowerReports;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Raft;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Takes a membership change from its request through its checks to the protocol, promotes learners,
 * and raises the cluster version. Owned by the driver.
 */
public final class MembershipCoordinator {
    private final MemberContext<?> member;
    private final ProtocolRunner runner;
    private final Raft raft;
    private final MembershipChanges changes;
    private final PromotionGate promotions;
    private final RemovedMemberGuard removedMembers;
    private final MembershipTracker tracker;
    private final VersionTracker versions;
    private final ClusterVersionRaiser versionRaiser;

    public MembershipCoordinator(
            MemberContext<?> member,
            ProtocolRunner runner,
            FollowerReports reports,
            Supplier<Set<ServerId>> absentFounders) {
        Config config = member.config();
        NodeState state = member.applier().state();
        this.member = member;
        this.runner = runner;
        this.raft = runner.protocol().core();
        this.changes =
                new MembershipChanges(
                        member.boot(),
                        config.requestTimeout(),
                        (to, message) -> member.sender().send(to, message, List.of()));
        this.promotions =
                new PromotionGate(
                        raft,
                        reports,
                        this::stepChange,
                        ticket ->
                                changes.onRejected(
                                        ticket, Refusal.NOT_CAUGHT_UP, raft.durableTerm()));
        this.removedMembers = new RemovedMemberGuard(state, member.inbox()::publishRemoved);
        this.tracker =
                new MembershipTracker(
                        config.self(),
                        config.core().heartbeat(),
                        member.transport(),
                        member.stop(),
                        removedMembers,
                        changes::onCommitted);
        this.versions = new VersionTracker(config, state);
        this.versionRaiser =
                new ClusterVersionRaiser(
                        config.self(),
                        state,
                        versions,
                        member.electionTimeoutNanos(),
                        this::startReadRound,
                        absentFounders);
    }

    public MembershipChanges changes() {
        return changes;
    }

    public MembershipTracker tracker() {
        return tracker;
    }

    public VersionTracker versions() {
        return versions;
    }

    public ClusterVersionRaiser versionRaiser() {
        return versionRaiser;
    }

    public void onRequested(DriverInbox.ChangeRequested change) {
        KnownLeader leader = runner.leader();
        changes.begin(
                change,
                member.clock().now(),
                leader.isSelf(),
                leader.id(),
                raft.durableTerm(),
                this::submit);
    }

    public void onForwarded(ServerId from, Message.ChangeMembers request) {
        changes.onRequest(
                from, request, member.clock().now(), runner.leader().isSelf(), this::submit);
    }

    private void submit(Input.ChangeMembers change) {
        promotions.submit(change, runner.facts().now());
    }

    /** Steps the core, unless the input is a membership change that adds an unusable member. */
    private void stepChange(Input input) {
        if (input instanceof Input.ChangeMembers(var ticket, var expected, var next)
                && expected.equals(raft.members())) {
            // Programs for version 1 may add a member first, and supply its address afterwards.
            Refusal why =
                    tracker.addsMemberWithoutAddress(expected, next)
                                    && member.applier().state().clusterVersion()
                                            > ClusterVersion.INITIAL
                            ? Refusal.BAD_CONFIGURATION
                            : removedMembers.check(expected, next, isCaughtUpLeader());
            if (why != null) {
                changes.onRejected(ticket, why, raft.durableTerm());
                return;
            }
        }
        runner.stepCore(input);
    }

    private void startReadRound() {
        var unused = member.reads().offerWithoutApply();
    }

    public void onProgressReported(long now) {
        promotions.update(now);
    }

    public void reviewPromotions(long now) {
        promotions.update(now);
        Members next = member.shortcuts() ? promotions.nextPromotion() : null;
        if (next != null) {
            onRequested(
                    new DriverInbox.ChangeRequested(
                            raft.members(), next, new CompletableFuture<>()));
        }
    }

    public void raiseVersionIfAllowed(long now, Predicate<Payload> propose) {
        if (isCaughtUpLeader()) {
            versionRaiser.raiseIfAllowed(now, raft.members(), propose);
        }
    }

    private boolean isCaughtUpLeader() {
        return runner.leader().isSelfAndCaughtUp(member.applier().lastApplied());
    }

    public void onLeaderChanged() {
        versionRaiser.onLeaderChanged();
        tracker.onLeaderChanged(runner.leader().id());
    }

    public void stop() {
        versions.endStartupWait();
        changes.failAll();
    }
}
