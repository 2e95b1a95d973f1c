package io.jangada.raft.internal;

import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.RoleState.Follower;
import io.jangada.raft.internal.RoleState.Leader;
import io.jangada.raft.internal.check.Check;

/**
 * The follower's side of log replication: handles the leader's appends, heartbeats and snapshot
 * offers (Raft thesis §3.5).
 */
final class FollowerRules {
    private final RaftState state;

    FollowerRules(RaftState state) {
        this.state = state;
    }

    /** Accepts the sender as leader of the current term and restarts the election timer. */
    private Follower acceptLeader(ServerId leader) {
        Check.that(!(state.role instanceof Leader), "two leaders in one term");
        Check.that(
                state.role.leader() == null || leader.equals(state.role.leader()),
                "two leaders in one term");
        if (state.role.leader() == null) {
            state.becomeFollower(leader);
        }
        state.heardFromLeader = true;
        state.timers.onLeaderContact();
        return (Follower) state.role;
    }

    void onAppendEntries(ServerId from, Message.AppendEntries message) {
        long prev = message.prevLogIndex();
        if (!state.observeTerm(message)) {
            reject(from, prev, state.log.baseIndex());
            return;
        }
        Follower follower = acceptLeader(from);
        if (state.log.isPrefixLost()) {
            // Make the leader back up until it offers a snapshot.
            state.send(from, new Message.AppendRejected(state.currentTerm(), prev, 0, 0));
            return;
        }
        if (!isWellFormed(message)) {
            state.probes.hit("append-malformed");
            return;
        }
        // Entries before the base are committed, so they match the leader's without a check.
        if (prev > state.log.lastTrustedIndex()
                || (prev >= state.log.baseIndex()
                        && state.log.term(prev) != message.prevLogTerm())) {
            Check.that(
                    prev > state.commitIndex, "the leader's log conflicts with a committed entry");
            countRejection(prev);
            long hint = Math.min(prev, state.log.lastTrustedIndex());
            long last = state.log.lastIndexWithTermAtMost(hint, message.prevLogTerm());
            reject(from, prev, Math.max(last, state.log.baseIndex()));
            return;
        }
        accept(from, follower, message);
    }

    /**
     * Handles the offer of a snapshot, which the leader makes when it has compacted entries that
     * this server needs.
     *
     * <p>The snapshot may become durable at any time once it is fetched, and a server that has it
     * must not follow an older leader. The fetch therefore waits until the term of the offer is
     * durable. The leader repeats the offer.
     */
    void onInstallSnapshot(ServerId from, Message.InstallSnapshot message) {
        Snapshot offered = message.snapshot();
        if (!state.observeTerm(message)) {
            reject(from, offered.lastIncludedIndex(), state.log.baseIndex());
            return;
        }
        Follower follower = acceptLeader(from);
        if (offered.lastIncludedIndex() <= state.commitIndex) {
            if (state.log.isPrefixLost()) {
                // It does not cover the lost prefix. No other follower rejects the start of the
                // log, so this tells the leader that a later snapshot is needed.
                state.send(from, new Message.AppendRejected(state.currentTerm(), 0, 0, 0));
                return;
            }
            state.probes.hit("snapshot-offer-not-needed");
            // The leader has every entry that is committed here.
            follower.matchIndex = Math.max(follower.matchIndex, state.commitIndex);
            sendAccepted(from, follower);
        } else if (state.durableTerm() == state.currentTerm()) {
            state.emit(new Output.FetchSnapshot(from, offered));
        }
    }

    /**
     * Handles a completely downloaded snapshot.
     *
     * <p>If the log contains the snapshot's last entry, the log is kept and the snapshot only
     * proves that entry committed. Otherwise the snapshot replaces the log, unless suspect entries
     * follow its last index. Those may have been acknowledged, so they stay until a later snapshot
     * covers them or the leader resends them.
     */
    void onSnapshotReceived(Follower follower, Snapshot snapshot) {
        RaftLog log = state.log;
        long index = snapshot.lastIncludedIndex();
        boolean inLog = index >= log.baseIndex() && index <= log.lastTrustedIndex();
        if (index <= state.commitIndex) {
            Check.that(
                    !inLog || log.term(index) == snapshot.lastIncludedTerm(),
                    "the snapshot conflicts with a committed entry");
            state.probes.hit("snapshot-too-late");
            return;
        }
        if (inLog && log.term(index) == snapshot.lastIncludedTerm()) {
            state.probes.hit("snapshot-matches-log");
            state.commit(index);
        } else if (log.hasSuspectEntries()
                && index < log.lastIndex()
                && !coversLostPrefix(snapshot)) {
            state.probes.hit("snapshot-before-suspect-entries");
            return;
        } else {
            state.probes.hit("snapshot-replaces-log");
            state.restore(snapshot);
        }
        follower.matchIndex = Math.max(follower.matchIndex, index);
        acknowledgeIfAdvanced(follower);
    }

    /**
     * Whether {@code snapshot} covers the lost prefix and the retained entries continue from it.
     */
    private boolean coversLostPrefix(Snapshot snapshot) {
        long index = snapshot.lastIncludedIndex();
        return state.log.isPrefixLost() && state.log.term(index) == snapshot.lastIncludedTerm();
    }

    private void countRejection(long prev) {
        if (prev > state.log.lastIndex()) {
            state.probes.hit("append-rejected-gap");
        } else if (prev > state.log.lastTrustedIndex()) {
            state.probes.hit("append-rejected-suspect");
        } else {
            state.probes.hit("append-rejected-conflict");
        }
    }

    private static boolean isWellFormed(Message.AppendEntries message) {
        Entries entries = message.entries();
        return entries.first() == message.prevLogIndex() + 1
                && (message.prevLogIndex() > 0 || message.prevLogTerm() == 0)
                && message.prevLogTerm() <= message.term()
                && (entries.isEmpty()
                        || (entries.term(entries.first()) >= message.prevLogTerm()
                                && entries.term(entries.last()) <= message.term()));
    }

    private void reject(ServerId to, long prev, long hint) {
        state.send(
                to,
                new Message.AppendRejected(state.currentTerm(), prev, hint, state.log.term(hint)));
    }

    private void accept(ServerId from, Follower follower, Message.AppendEntries message) {
        Entries entries = message.entries();
        long missing = state.log.firstMissing(entries);
        boolean hasNewEntries = missing <= entries.last();
        if (missing > entries.first()) {
            state.probes.hit(hasNewEntries ? "append-partly-known" : "append-known");
        }
        if (hasNewEntries) {
            state.append(missing == entries.first() ? entries : entries.from(missing), false);
        }
        follower.matchIndex = Math.max(follower.matchIndex, entries.last());
        long commitBefore = state.commitIndex;
        advanceCommit(Math.min(message.leaderCommit(), entries.last()));
        if (entries.isEmpty() && state.commitIndex > commitBefore) {
            // The leader awaits no response to the announcement of a commit. If the message was a
            // probe as well, the next heartbeat response answers it.
            state.probes.hit("commit-announcement-not-acknowledged");
            acknowledgeIfAdvanced(follower);
            return;
        }
        if (!hasNewEntries) {
            sendAccepted(from, follower);
        } else {
            acknowledgeIfAdvanced(follower);
        }
    }

    /**
     * Advances commitIndex. Callers cap {@code index} at what this leader's messages have verified,
     * because later entries may belong to a different history.
     */
    private void advanceCommit(long index) {
        if (index > state.commitIndex) {
            state.commit(index);
        }
    }

    /**
     * Acknowledges to the leader if the durable matching prefix has grown since the last
     * acknowledgement.
     */
    void acknowledgeIfAdvanced(Follower follower) {
        ServerId leader = follower.leader();
        if (leader != null && durableMatch(follower) > follower.ackedIndex) {
            sendAccepted(leader, follower);
        }
    }

    private void sendAccepted(ServerId leader, Follower follower) {
        long match = durableMatch(follower);
        follower.ackedIndex = Math.max(follower.ackedIndex, match);
        state.send(leader, new Message.AppendAccepted(state.currentTerm(), match));
    }

    /** The highest index that both matches the leader's log and is durable here. */
    private long durableMatch(Follower follower) {
        return Math.min(follower.matchIndex, state.log.durableIndex());
    }

    void onHeartbeat(ServerId from, Message.Heartbeat message) {
        if (!state.observeTerm(message)) {
            // The sender may lead the current term too, where its old round has another meaning.
            state.send(from, new Message.HeartbeatReply(state.currentTerm(), 0, 0));
            return;
        }
        Follower follower = acceptLeader(from);
        // This server acknowledged that index in this term, after it was durable.
        if (message.matchIndex() > state.log.everDurableIndex()) {
            throw new LostEntriesException(message.matchIndex(), state.log.everDurableIndex());
        }
        follower.matchIndex =
                Math.max(
                        follower.matchIndex,
                        Math.min(message.matchIndex(), state.log.lastTrustedIndex()));
        advanceCommit(Math.min(message.leaderCommit(), follower.matchIndex));
        state.send(
                from,
                new Message.HeartbeatReply(
                        state.currentTerm(), message.round(), durableMatch(follower)));
    }
}
