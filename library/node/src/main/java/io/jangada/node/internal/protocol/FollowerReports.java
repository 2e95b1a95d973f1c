package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.node.internal.wire.ProgressMessage.Activity;
import io.jangada.node.internal.wire.ProgressMessage.Report;
import io.jangada.node.internal.wire.ProgressMessage.Request;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.PeerStatus;

import java.util.List;
import java.util.TreeMap;

/**
 * What the leader knows of its followers' state machines. It asks a follower once per heartbeat
 * interval while that has entries to apply, and otherwise once per election timeout. A busy host
 * stretches both.
 */
final class FollowerReports {
    /**
     * What a member must show before it gets a vote or the leadership: that it has applied {@code
     * index}, in a response to the request {@code sequence} or a later one.
     */
    record Barrier(long index, long sequence, long startNanos) {
        static final Barrier NONE = new Barrier(0, 0, 0);
    }

    private static final class Follower {
        long askedSequence;
        long askedAtNanos;

        /** Responses up to this one are outdated, or stem from before a connection changed. */
        long seenSequence;

        long appliedIndex = -1;
        boolean behind;
        Activity activity = Activity.UNKNOWN;
    }

    /** Stands for a peer that was not asked, and never changes. */
    private static final Follower UNASKED = new Follower();

    private final ProtocolState state;
    private final TreeMap<ServerId, Follower> followers = new TreeMap<>();
    private long lastSequence;
    private Barrier newestBarrier = Barrier.NONE;

    FollowerReports(ProtocolState state) {
        this.state = state;
    }

    void onLeaderChanged() {
        followers.clear();
        newestBarrier = Barrier.NONE;
    }

    /** The peer may have restarted. */
    void onConnectionChanged(ServerId peer) {
        followers.remove(peer);
    }

    void onMessage(ServerId from, ProgressMessage message) {
        if (message instanceof Request(long term, long sequence)) {
            boolean behind =
                    state.facts.applyBehind()
                            || state.facts.stalled()
                            || state.isBlocked()
                            || state.isHostStarting()
                            || state.declinesLeadership();
            send(
                    from,
                    new Report(term, sequence, state.facts.appliedIndex(), behind, ownActivity()));
        } else if (message instanceof Report report) {
            onResponse(from, report);
        }
    }

    private Activity ownActivity() {
        Activity activity = state.facts.activity();
        // A member that has just given way is no evidence that another leader would do better.
        boolean gaveWay = activity == Activity.IDLE && state.timers.isRunning(RuleTimer.GAVE_WAY);
        return gaveWay || state.facts.diskFull() || state.isBlocked() || !state.mayVote()
                ? Activity.UNABLE
                : activity;
    }

    private void onResponse(ServerId from, Report report) {
        Follower follower = follower(from);
        if (report.term() == state.raft.status().currentTerm()
                && report.sequence() <= follower.askedSequence
                && report.sequence() > follower.seenSequence) {
            follower.seenSequence = report.sequence();
            follower.appliedIndex = report.appliedIndex();
            follower.behind = report.behind();
            follower.activity = report.activity();
        }
    }

    private void send(ServerId to, ProgressMessage message) {
        state.emit(new ProtocolOutput.Send(to, new PeerMessage.Progress(message)));
    }

    /** Sends the requests that are due. Called at every tick. */
    void poll(long commitIndex) {
        List<PeerStatus> peers = state.raft.peers();
        if (!followers.isEmpty()) {
            followers.keySet().retainAll(peers.stream().map(PeerStatus::peer).toList());
        }
        for (PeerStatus peer : peers) {
            ServerId id = peer.peer();
            if (!peer.heard()) {
                continue;
            }
            Follower follower = followers.computeIfAbsent(id, ignored -> new Follower());
            if (follower.askedSequence == 0) {
                follower.seenSequence = lastSequence;
            } else if (state.now() - follower.askedAtNanos < intervalNanos(id, commitIndex)) {
                continue;
            }
            follower.askedSequence = ++lastSequence;
            follower.askedAtNanos = state.now();
            send(id, new Request(state.raft.status().currentTerm(), lastSequence));
        }
    }

    private long intervalNanos(ServerId peer, long commitIndex) {
        int slowdown = state.quiescence.slowdown();
        long heartbeatNanos = state.settings.core().heartbeat() * slowdown;
        Follower follower = follower(peer);
        boolean awaited = !isExpired(newestBarrier) && !hasPassed(peer, newestBarrier);
        // A request from before the barrier cannot pass it.
        boolean pending =
                follower.seenSequence < follower.askedSequence
                        && (!awaited || follower.askedSequence >= newestBarrier.sequence());
        if (pending && slowdown > 1) {
            return heartbeatNanos; // The request waits in a queue, which another would lengthen.
        }
        if (awaited) {
            return 0;
        }
        return hasApplied(peer, commitIndex)
                ? state.timeoutNanos * slowdown
                : Math.min(state.timeoutNanos, heartbeatNanos);
    }

    /** Asks the followers now, and at every tick until they have passed the returned barrier. */
    Barrier raiseBarrier(long index) {
        newestBarrier = new Barrier(index, lastSequence + 1, state.now());
        poll(index);
        return newestBarrier;
    }

    /** A member that needs an election timeout to pass a barrier is behind. */
    boolean isExpired(Barrier barrier) {
        return barrier.sequence() == 0 || state.now() - barrier.startNanos() >= state.timeoutNanos;
    }

    boolean hasPassed(ServerId peer, Barrier barrier) {
        return hasResponded(peer, barrier) && hasApplied(peer, barrier.index());
    }

    boolean hasResponded(ServerId peer, Barrier barrier) {
        return appliedIndex(peer) >= 0 && follower(peer).seenSequence >= barrier.sequence();
    }

    /** Whether {@code peer} last reported that it has applied {@code index} and is not behind. */
    boolean hasApplied(ServerId peer, long index) {
        return appliedIndex(peer) >= index && !isBehind(peer);
    }

    boolean isBehind(ServerId peer) {
        return follower(peer).behind;
    }

    /** Whether this member's disk is slow, and that of {@code peer} is no better. */
    boolean isEquallySlow(ServerId peer) {
        return state.facts.diskSlow() && activity(peer) == Activity.SLOW;
    }

    Activity activity(ServerId peer) {
        return follower(peer).activity;
    }

    /** The applied index that {@code peer} last reported, or -1 if there is none. */
    long appliedIndex(ServerId peer) {
        return follower(peer).appliedIndex;
    }

    private Follower follower(ServerId peer) {
        return followers.getOrDefault(peer, UNASKED);
    }
}
