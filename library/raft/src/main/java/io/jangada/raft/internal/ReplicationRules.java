package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.RoleState.Leader;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.TreeMap;

/**
 * The leader's side of log replication: appends entries, sends them to followers, and advances the
 * commit index (Raft thesis §3.5, §3.6, §10.2.1).
 */
record ReplicationRules(RaftState state, ReadRules reads) {

    /**
     * Takes office after winning an election. The leader appends a no-op, whose commit also commits
     * the entries of earlier terms (Raft thesis §3.6.2).
     */
    void becomeLeader() {
        Check.that(state.isHardStateDurable(), "a leader's term and vote must be durable");
        Check.that(!state.log.hasSuspectEntries(), "a leader's log must not have suspect entries");
        Leader leader =
                new Leader(
                        state.self,
                        state.settings,
                        state.quorum.serverCount(),
                        state.log.lastIndex() + 1);
        leader.uncommittedBytes =
                state.log.payloadBytes(state.commitIndex + 1, state.log.lastIndex());
        state.switchRole(leader);
        state.timers.onBecomeLeader();
        broadcastHeartbeat(state, leader);
        append(leader, newEntries(Sizes.of(0)), true);
    }

    static void broadcastHeartbeat(RaftState state, Leader leader) {
        for (int i = 0; i < state.quorum.serverCount(); i++) {
            if (i != state.position) {
                long match = leader.peers[i].matchIndex();
                long commit = Math.min(state.commitIndex, match);
                long round = leader.reads.newestRound();
                Message heartbeat =
                        new Message.Heartbeat(state.currentTerm(), match, commit, round);
                state.send(state.quorum.serverAt(i), heartbeat);
            }
        }
    }

    /**
     * Sends heartbeats, and probes each follower that has acknowledged nothing new for the minimum
     * election timeout, since its messages may be lost.
     */
    void onHeartbeatDue(Leader leader) {
        leader.reads.renewLease(state.timers.nowNanos());
        broadcastHeartbeat(state, leader);
        for (int i = 0; i < state.quorum.serverCount(); i++) {
            FollowerProgress peer = leader.peers[i];
            peer.startHeartbeatInterval();
            if (i != state.position) {
                if (state.timers.isStalled(i) && peer.isProbeInFlight()) {
                    peer.onMessagesLost();
                } else if (state.timers.isStalled(i) && peer.hasMessagesInFlight()) {
                    sendProbe(i, peer);
                }
                replicate(leader, i, null);
            }
        }
    }

    /**
     * Appends all of the commands, or returns false if they would exceed the limit on uncommitted
     * bytes. A proposal of any size is accepted when no bytes are uncommitted.
     */
    boolean propose(Leader leader, Sizes sizes) {
        long bytes = sizes.total();
        if (leader.uncommittedBytes > 0
                && leader.uncommittedBytes + bytes > state.settings.uncommittedBytesMax()) {
            state.probes.hit("proposal-over-the-limit");
            return false;
        }
        append(leader, newEntries(sizes), false);
        return true;
    }

    /** Appends a configuration, which takes effect on this server at once. */
    void appendConfiguration(Leader leader, Members next) {
        Entries entries = newEntries(Sizes.of(Codec.encode(next).size()));
        TreeMap<Long, Members> configurations = new TreeMap<>();
        configurations.put(entries.first(), next);
        append(leader, entries.with(configurations), false);
    }

    private Entries newEntries(Sizes sizes) {
        return Entries.of(state.log.lastIndex() + 1, state.currentTerm(), sizes);
    }

    private void append(Leader leader, Entries entries, boolean noop) {
        leader.uncommittedBytes += entries.sizes().total();
        state.append(entries, noop);
        for (int i = 0; i < state.quorum.serverCount(); i++) {
            if (i != state.position) {
                replicate(leader, i, entries);
            }
        }
    }

    /**
     * Sends the follower as much as its window allows. A probe is sent even without entries,
     * because its purpose is to find where the logs match.
     *
     * @param fresh the entries that were just appended, if any, which saves reading them back from
     *     the log
     */
    private void replicate(Leader leader, int position, @Nullable Entries fresh) {
        FollowerProgress peer = leader.peers[position];
        while (peer.availableBytes() > 0
                && (peer.isProbing() || peer.nextIndex() <= state.log.lastIndex())) {
            if (needsSnapshot(peer)) {
                offerSnapshot(position, peer);
                return;
            }
            sendAppendEntries(position, peer, nextBatch(peer, fresh));
        }
    }

    /** Whether the next entry to send, or the term of its predecessor, has been compacted. */
    private boolean needsSnapshot(FollowerProgress peer) {
        return peer.nextIndex() <= state.log.baseIndex();
    }

    /**
     * Offers the snapshot, at most once per heartbeat interval. The follower can use no entries
     * until it has installed it.
     */
    private void offerSnapshot(int position, FollowerProgress peer) {
        if (!peer.isSnapshotOffered()) {
            state.probes.hit("snapshot-offered");
            if (!peer.hasMessagesInFlight()) {
                state.timers.recordProgress(position);
            }
            peer.onSnapshotOffered();
            state.send(
                    state.quorum.serverAt(position),
                    new Message.InstallSnapshot(state.currentTerm(), state.snapshot));
        }
    }

    private Entries nextBatch(FollowerProgress peer, @Nullable Entries fresh) {
        Settings settings = state.settings;
        long bytesMax = Math.min(settings.appendBytesMax(), peer.availableBytes());
        if (fresh != null
                && fresh.first() == peer.nextIndex()
                && fresh.count() <= settings.appendEntriesMax()
                && fresh.sizes().total() <= bytesMax) {
            return fresh;
        }
        return state.log.slice(peer.nextIndex(), settings.appendEntriesMax(), bytesMax);
    }

    private void sendAppendEntries(int position, FollowerProgress peer, Entries entries) {
        long prev = entries.first() - 1;
        if (!peer.hasMessagesInFlight()) {
            state.timers.recordProgress(position);
        }
        if (peer.isProbing() || !entries.isEmpty()) {
            peer.onSent(entries.last(), entries.sizes().total());
        }
        peer.setSentCommit(state.commitIndex);
        long term = state.currentTerm();
        long prevTerm = state.log.term(prev);
        state.send(
                state.quorum.serverAt(position),
                new Message.AppendEntries(term, prev, prevTerm, state.commitIndex, entries));
    }

    void onAccepted(Leader leader, int position, long matchIndex) {
        state.timers.recordResponse(position);
        if (matchIndex > state.log.lastIndex()) {
            state.probes.hit("match-beyond-log");
            return;
        }
        FollowerProgress peer = leader.peers[position];
        if (peer.updateMatchIndex(matchIndex)) {
            state.timers.recordProgress(position);
            advanceCommit(leader);
        }
        if (!state.members.learners().isEmpty()
                && state.members.learners().contains(state.quorum.serverAt(position))) {
            peer.updateCatchUp(state.log.lastIndex(), state.timers);
        }
        replicate(leader, position, null);
    }

    void onRejected(Leader leader, int position, Message.AppendRejected message) {
        state.timers.recordResponse(position);
        FollowerProgress peer = leader.peers[position];
        long prev = message.prevLogIndex();
        if (!peer.isCurrentRejection(prev) || prev < 1 || message.hintIndex() > prev) {
            state.probes.hit("stale-append-rejection");
            return;
        }
        if (message.hintIndex() < peer.matchIndex()) {
            state.probes.hit("follower-repairs-its-log");
        }
        long hint = Math.min(message.hintIndex(), prev - 1);
        long agreed = state.log.lastIndexWithTermAtMost(hint, message.hintTerm());
        peer.startProbing(Math.max(agreed, Math.min(peer.matchIndex(), hint)) + 1);
        replicate(leader, position, null);
    }

    /**
     * Handles a heartbeat response. It acknowledges entries like any other response, may confirm a
     * read round, and shows that an unanswered probe is worth repeating.
     */
    void onHeartbeatReply(Leader leader, int position, Message.HeartbeatReply message) {
        FollowerProgress peer = leader.peers[position];
        boolean waited = peer.isProbeInFlight();
        onAccepted(leader, position, message.matchIndex());
        if (waited && peer.isProbeInFlight()) {
            sendProbe(position, peer);
        }
        if (message.round() <= leader.reads.newestRound()) {
            peer.ackRound(message.round());
            reads.advance(leader);
        }
    }

    /**
     * Sends an empty AppendEntries to tell lost messages from a slow disk: the follower rejects it
     * only if it lacks the preceding entry.
     */
    private void sendProbe(int position, FollowerProgress peer) {
        if (needsSnapshot(peer)) {
            offerSnapshot(position, peer);
        } else {
            state.probes.hit("probe-repeated");
            sendAppendEntries(position, peer, Entries.none(peer.nextIndex()));
        }
    }

    /**
     * Goes back to probing after messages were lost. If the leader was already probing, the next
     * heartbeat or its response repeats the probe, so that a dead connection does not make the
     * leader spin.
     */
    void onMessagesLost(Leader leader, int position) {
        FollowerProgress peer = leader.peers[position];
        boolean wasProbing = peer.isProbing();
        peer.onMessagesLost();
        state.timers.recordProgress(position);
        if (!wasProbing) {
            state.probes.hit("connection-lost-in-a-pipeline");
            replicate(leader, position, null);
        }
    }

    /**
     * Commits the highest index that is durable on a quorum, provided that its entry is from the
     * leader's own term (Raft thesis §3.6.2). The leader's copy counts only once it is durable,
     * like any other.
     */
    void advanceCommit(Leader leader) {
        long index =
                state.quorum.quorumValue(i ->
                        i == state.position
                                ? state.log.durableIndex()
                                : leader.peers[i].matchIndex());
        if (index <= state.commitIndex || state.log.term(index) != state.currentTerm()) {
            return;
        }
        leader.uncommittedBytes -= state.log.payloadBytes(state.commitIndex + 1, index);
        state.commit(index);
        // Do not announce the commit that removes this leader. A follower that learned of it could
        // drop our connection and miss the TimeoutNow that we send next. The new leader announces
        // it.
        if (state.position >= 0 || index < state.log.configurationIndex()) {
            broadcastCommit(leader);
        }
        reads.onCommit(leader);
    }

    /**
     * A snapshot proves that an entry of an earlier term is committed. The followers learn of it
     * with their next message. Reads still wait for an entry of this term, which only a quorum can
     * commit.
     */
    void onSnapshotReceived(Leader leader, Snapshot snapshot) {
        long last = snapshot.lastIncludedIndex();
        if (last > state.commitIndex
                && last <= state.log.lastIndex()
                && snapshot.lastIncludedTerm() < state.currentTerm()
                && state.log.term(last) == snapshot.lastIncludedTerm()) {
            leader.uncommittedBytes -= state.log.payloadBytes(state.commitIndex + 1, last);
            state.commit(last);
        }
    }

    /**
     * Sends the new commit index to the followers that have been sent every entry. They would
     * otherwise wait for the next heartbeat.
     */
    private void broadcastCommit(Leader leader) {
        for (int i = 0; i < state.quorum.serverCount(); i++) {
            FollowerProgress peer = leader.peers[i];
            if (i != state.position
                    && !peer.isProbing()
                    && peer.nextIndex() > state.log.lastIndex()
                    && peer.sentCommit() < state.commitIndex) {
                sendAppendEntries(i, peer, Entries.none(peer.nextIndex()));
            }
        }
    }
}
