package io.jangada.node.internal.progress;

import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.node.internal.wire.ProgressMessage.Report;
import io.jangada.node.internal.wire.ProgressMessage.Request;
import io.jangada.node.internal.wire.ProgressMessage.Response;
import io.jangada.node.internal.wire.ProgressMessage.Unsupported;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * What the leader knows of its followers' state machines. It asks a follower once per heartbeat
 * interval while that has entries to apply, and otherwise once per election timeout.
 */
public final class FollowerReports {
    /**
     * What a member must show before it gets a vote or the leadership: that it has applied {@code
     * index}, in a response to the request {@code sequence} or a later one.
     */
    public record Barrier(long index, long sequence, long startNanos) {}

    private static final class Follower {
        @Nullable Response response;
        long askedSequence;
        long askedAtNanos;

        /** Responses up to this one are outdated, or stem from before a connection changed. */
        long seenSequence;

        Follower(long seenSequence) {
            this.seenSequence = seenSequence;
        }
    }

    private final Settings settings;
    private final boolean enabled;
    private final BiConsumer<ServerId, ProgressMessage> send;
    private final TreeMap<ServerId, Follower> followers = new TreeMap<>();
    private long term;
    private long lastSequence;
    private @Nullable Barrier newestBarrier;

    /**
     * @param enabled false to ask no follower, and to judge all by their logs alone
     */
    public FollowerReports(
            Settings settings, boolean enabled, BiConsumer<ServerId, ProgressMessage> send) {
        this.settings = settings;
        this.enabled = enabled;
        this.send = send;
    }

    public void onLeaderChanged(long currentTerm) {
        term = currentTerm;
        followers.clear();
        newestBarrier = null;
    }

    /** The peer may have restarted, and with another release. */
    public void onConnectionChanged(ServerId peer) {
        followers.remove(peer);
    }

    public void onResponse(ServerId from, Response response) {
        Follower follower = followers.get(from);
        if (follower != null
                && response.term() == term
                && response.sequence() <= follower.askedSequence
                && response.sequence() > follower.seenSequence) {
            follower.seenSequence = response.sequence();
            follower.response = response;
        }
    }

    /** Sends the requests that are due. Called at every tick. */
    public void poll(long now, long commitIndex, List<PeerStatus> peers) {
        followers.keySet().retainAll(peers.stream().map(PeerStatus::peer).toList());
        for (PeerStatus peer : peers) {
            ServerId id = peer.peer();
            if (!peer.heard() || isUnsupported(id)) {
                continue;
            }
            Follower follower =
                    followers.computeIfAbsent(id, ignored -> new Follower(lastSequence));
            if (follower.askedSequence == 0
                    || now - follower.askedAtNanos >= intervalNanos(id, commitIndex, now)) {
                follower.askedSequence = ++lastSequence;
                follower.askedAtNanos = now;
                send.accept(id, new Request(term, lastSequence));
            }
        }
    }

    private long intervalNanos(ServerId peer, long commitIndex, long now) {
        if (newestBarrier != null
                && !isExpired(newestBarrier, now)
                && !hasPassed(peer, newestBarrier)) {
            return 0;
        }
        return hasApplied(peer, commitIndex) ? settings.electionTimeoutMin() : settings.heartbeat();
    }

    /** Asks the followers now, and at every tick until they have passed the returned barrier. */
    public Barrier raiseBarrier(long index, long now, List<PeerStatus> peers) {
        Barrier barrier = new Barrier(index, lastSequence + 1, now);
        newestBarrier = barrier;
        poll(now, index, peers);
        return barrier;
    }

    /** A member that needs an election timeout to pass a barrier is behind. */
    public boolean isExpired(Barrier barrier, long now) {
        return now - barrier.startNanos() >= settings.electionTimeoutMin();
    }

    /** A member of an older release passes every barrier. */
    public boolean hasPassed(ServerId peer, Barrier barrier) {
        return isUnsupported(peer)
                || (hasResponded(peer, barrier) && hasApplied(peer, barrier.index()));
    }

    public boolean hasResponded(ServerId peer, Barrier barrier) {
        Response response = response(peer);
        return response != null && response.sequence() >= barrier.sequence();
    }

    /** Whether {@code peer} last reported that it has applied {@code index} and is not behind. */
    public boolean hasApplied(ServerId peer, long index) {
        return appliedIndex(peer) >= index && !isBehind(peer);
    }

    public boolean isBehind(ServerId peer) {
        return response(peer) instanceof Report report && report.behind();
    }

    public boolean isUnsupported(ServerId peer) {
        return !enabled || response(peer) instanceof Unsupported;
    }

    /** The applied index that {@code peer} last reported, or -1 if there is none. */
    public long appliedIndex(ServerId peer) {
        return response(peer) instanceof Report report ? report.appliedIndex() : -1;
    }

    private @Nullable Response response(ServerId peer) {
        Follower follower = followers.get(peer);
        return follower == null ? null : follower.response;
    }
}
