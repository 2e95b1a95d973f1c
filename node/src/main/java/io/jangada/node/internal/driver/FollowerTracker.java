package io.jangada.node.internal.driver;

import io.jangada.raft.Members;
import io.jangada.raft.PeerStatus;
import io.jangada.raft.Raft;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import java.util.List;

/**
 * Publishes the leader's view of its followers to other threads. A copy for each turn would tax
 * every commit, so it makes one for each tick, and one whenever the term or the members change.
 */
public final class FollowerTracker {
    /** The core's state at one moment. There are no peers unless this member leads. */
    public record View(long term, long lastLogIndex, Members members, List<PeerStatus> peers) {
        static final View NONE = new View(0, 0, Members.NONE, List.of());
    }

    private volatile View view = View.NONE;

    FollowerTracker() {}

    /** Called after each turn of the driver. */
    void update(Raft raft, Status status, boolean ticked) {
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
                            raft.members(),
                            raft.peers());
        }
    }

    /** Any thread. */
    public View view() {
        return view;
    }
}
