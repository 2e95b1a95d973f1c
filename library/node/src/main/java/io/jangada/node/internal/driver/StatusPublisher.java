package io.jangada.node.internal.driver;

import io.jangada.node.internal.context.KnownLeader;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.membership.MembershipTracker;
import io.jangada.node.internal.progress.FollowerTracker;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

/** Shows the protocol's state to other threads and to listeners. Only the driver updates it. */
public final class StatusPublisher {
    private final Raft raft;
    private final KnownLeader leader;
    private final FollowerTracker followers = new FollowerTracker();
    private final ListenerNotifier listeners;
    private final LatencyReporter latencies;
    private final LocalStateLoader localState;
    private volatile Status status;
    private volatile Members members;

    StatusPublisher(MemberContext<?> member, Raft raft, LatencyReporter latencies) {
        this.raft = raft;
        this.leader = new KnownLeader(member.config().self());
        this.listeners = new ListenerNotifier(member.config().self(), member::requestTurn);
        this.latencies = latencies;
        this.localState = new LocalStateLoader(member.applier());
        this.status = raft.status();
        this.members = raft.members();
    }

    void publish(Status next) {
        status = next;
    }

    void publish(Members next) {
        members = next;
    }

    void onLeaderChanged(@Nullable ServerId next) {
        leader.onChanged(next, raft.status().lastLogIndex());
        latencies.onLeaderChanged();
    }

    void notifyListeners(MembershipTracker membership) {
        boolean catchingUp = leader.isSelf() && !leader.isSelfAndCaughtUp(status.lastApplied());
        listeners.update(
                catchingUp ? null : leader.id(), status.currentTerm(), membership.committed());
    }

    KnownLeader leader() {
        return leader;
    }

    public LatencyReporter latencies() {
        return latencies;
    }

    public Status status() {
        return status;
    }

    /** The latest configuration in this member's log, committed or not. */
    public Members members() {
        return members;
    }

    public FollowerTracker followers() {
        return followers;
    }

    public ListenerNotifier listeners() {
        return listeners;
    }

    public LocalStateLoader localState() {
        return localState;
    }
}
