package io.jangada.raft.internal;

import io.jangada.raft.ServerId;

/**
 * The leader's view of one peer's replication progress.
 *
 * @param matchIndex the highest index known to match the leader's log and to be durable at the peer
 * @param nextIndex the index of the next entry to send
 * @param probing whether the leader is searching, one message at a time, for the point where the
 *     logs match
 * @param heard whether the peer has responded within the minimum election timeout
 * @param caughtUp whether the peer, as a learner, has caught up enough to be promoted (Raft thesis
 *     §4.2.1)
 * @param messagesInFlight the number of non-empty AppendEntries messages in flight to the peer
 */
public record PeerStatus(
        ServerId peer,
        long matchIndex,
        long nextIndex,
        boolean probing,
        boolean heard,
        boolean caughtUp,
        int messagesInFlight) {}
