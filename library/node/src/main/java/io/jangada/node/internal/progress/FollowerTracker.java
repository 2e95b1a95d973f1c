package io.jangada.node.internal.progress;

import io.jangada.node.internal.protocol.Protocol;
import io.jangada.raft.Members;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.PeerStatus;
import io.jangada.raft.internal.Raft;

import java.util.List;

/**
 * Publishes the leader's view of its followers to other threads. A copy for each turn would tax
 * every commit, so it makes one for each tick, and one whenever the term or the members change.
 */
public final class FollowerTracker {
    /** The core's state at one moment. There are no peers unless this member leads. */
    public record View(
            long term, long lastLogIndex, long commitIndex, Members members, List<Follower> peers) {
        static final View NONE = new View(0, 0, 0, Members.NONE, List.of());

        /** The last index that all followers have, or {@link Long#MAX_VALUE} if there are none. */
        public long matchIndexMin() {
            long index = Long.MAX_VALUE;
            for (Follower peer : peers) {
                index = Math.min(index, peer.log().matchIndex());
            }
            return index;
        }
    }

    /** {@code appliedIndex} is -1 if the follower has reported none. */
    public record Follower(PeerStatus log, long appliedIndex) {}

    private volatile View view = View.NONE;

    /** Called at each review of the driver. */
    public void update(Protocol protocol, Status status, boolean ticked) {
        Raft raft = protocol.core();
        View last = view;
        if (status.role() != Standing.LEADER) {
            if (last.term() != 0) {
                view = View.NONE;
            }
        } else if (ticked
                || last.term() != status.currentTerm()
                || !last.members().equals(raft.members())) {
            view =
                    new View(
                            status.currentTerm(),
                            status.lastLogIndex(),
                            status.commitIndex(),
                            raft.members(),
                            raft.peers().stream()
                                    .map(peer ->
                                            new Follower(peer, protocol.reportedIndex(peer.peer())))
                                    .toList());
        }
    }

    /** Any thread. */
    public View view() {
        return view;
    }
}
