package io.jangada.node.internal.protocol;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;

import java.util.SortedSet;
import java.util.TreeSet;

/** A leader's followers that have lost their snapshot and have been offered no usable one. */
final class LostFollowers {
    private final ProtocolState state;
    private SortedSet<ServerId> followers = new TreeSet<>();

    LostFollowers(ProtocolState state) {
        this.state = state;
    }

    /** Only a follower without its snapshot rejects the first entry of the log. */
    void onRejected(ServerId from, Message.AppendRejected rejected) {
        if (rejected.prevLogIndex() == 0
                && rejected.term() == state.raft.durableTerm()
                && state.isLeader()) {
            followers.add(from);
        }
    }

    /** They reject the next leader's first entry too. */
    void onLeaderChanged() {
        followers.clear();
    }

    boolean isEmpty() {
        return followers.isEmpty();
    }

    /** The core has ignored their rejections. It now finds the first entry compacted. */
    void offerSnapshot() {
        while (!followers.isEmpty()) {
            state.step(new Input.Lost(followers.removeFirst()));
        }
    }
}
