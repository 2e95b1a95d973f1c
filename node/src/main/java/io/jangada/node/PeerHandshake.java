package io.jangada.node;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The handshake rules by which a {@link Transport} detects removed members and wiped data
 * directories. They decide how to answer a peer's hello, and whether to believe a peer's refusal.
 * The class does no I/O, so the gRPC transport and the simulator run the same rules. Thread-safe.
 *
 * <p>A hello carries a committed index at which its sender was a member. If a later committed
 * configuration lacks the sender, the cluster has removed it, because ids are never reused.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class PeerHandshake {
    /** Stands for an index that is not known. */
    public static final long NO_INDEX = -1;

    /** The answer to a hello. */
    public enum Verdict {
        /** The peer is in the committed or in the latest configuration. */
        MEMBER,
        /** The peer is unknown here, and may know a later configuration. */
        STRANGER,
        /** A committed configuration has removed the peer. */
        REMOVED,
        /** The peer uses a known id with another data directory, so it has lost votes and log. */
        OTHER_INCARNATION
    }

    private final ServerId self;
    private final SortedSet<ServerId> initialPeers;

    /** The peers that reported this member's removal without an index. */
    private final SortedSet<ServerId> reportedRemoval = new TreeSet<>();

    private final SortedSet<ServerId> refusedIncarnation = new TreeSet<>();

    private Members committed = Members.NONE;
    private Members latest = Members.NONE;
    private long commitIndex;
    private boolean settled = true;
    private long addedAt = NO_INDEX;
    private @Nullable ServerId leader;
    private boolean hadLeader;

    /**
     * @param initialPeers the other members at the time when this one was created or joined
     */
    public PeerHandshake(ServerId self, Collection<ServerId> initialPeers) {
        this.self = self;
        this.initialPeers = new TreeSet<>(initialPeers);
    }

    /** Takes the arguments of {@link Transport#members}. */
    public synchronized void updateMembers(Members committed, long index, Members latest) {
        this.committed = committed;
        this.latest = latest;
        advanceTo(index);
    }

    /** Takes the arguments of {@link Transport#committed}. */
    public synchronized void updateCommitted(long index, boolean settled) {
        this.settled = settled;
        advanceTo(index);
    }

    private void advanceTo(long index) {
        if (index > commitIndex) {
            // The cluster still replicates to this member, so earlier refusals are out of date.
            reportedRemoval.clear();
        }
        commitIndex = index;
    }

    /** Takes the argument of {@link Transport#leader}. */
    public synchronized void updateLeader(@Nullable ServerId leader) {
        this.leader = leader;
        hadLeader |= leader != null;
    }

    /**
     * Records that the entry at {@code index} added this member and is known to be committed. A
     * restarted member cannot see that in its own log.
     */
    public synchronized void markAddedAt(long index) {
        addedAt = index;
    }

    /**
     * The highest committed index at which this member was in the configuration, or {@link
     * #NO_INDEX}.
     */
    public synchronized long belongsAt() {
        return Math.max(addedAt, contains(committed, self) ? commitIndex : NO_INDEX);
    }

    /** The highest index at which the committed configuration is known to be in effect. */
    public synchronized long commitIndex() {
        return commitIndex;
    }

    /** Whether this member has its state and knows of no configuration after the committed one. */
    public synchronized boolean isSettled() {
        return settled;
    }

    /** Whether a committed configuration after {@code belongsAt} lacks {@code peer}. */
    public synchronized boolean isRemoved(ServerId peer, long belongsAt) {
        return belongsAt >= 0
                && commitIndex > belongsAt
                && !committed.voters().isEmpty()
                && !contains(committed, peer);
    }

    /**
     * Whether to refuse {@code peer} as {@link Verdict#REMOVED} whatever its hello says, because
     * {@code member} keeps its id as removed.
     */
    public synchronized boolean isKnownRemoved(ServerId peer, Transport.Receiver member) {
        return member.isRemoved(peer) && !isMember(peer);
    }

    /**
     * Answers a hello. The caller remembers the incarnation of a {@link Verdict#MEMBER} durably.
     *
     * @param belongsAt the peer's {@link #belongsAt}
     * @param remembered the incarnation that this member remembers for the peer, 0 if none
     */
    public synchronized Verdict judge(
            ServerId peer, long incarnation, long belongsAt, long remembered) {
        if (remembered != 0 && remembered != incarnation) {
            return Verdict.OTHER_INCARNATION;
        }
        if (isMember(peer)) {
            return Verdict.MEMBER;
        }
        // A sole initial member that lost its disk starts a second history under the same cluster
        // id. Its indexes say nothing about members that it has never seen.
        boolean wasMember = remembered != 0 || initialPeers.contains(peer);
        return wasMember && isRemoved(peer, belongsAt) ? Verdict.REMOVED : Verdict.STRANGER;
    }

    /**
     * Takes a peer's report that this member was removed, and returns whether it is proven.
     *
     * <p>Version 0.4.0 gives no index, and also makes the report when it has lost its snapshot.
     * Such a report needs the agreement of most other voters. If there is only one other voter,
     * this member must have had a leader since its start: its own index is then too recent for a
     * false report.
     *
     * @param index the peer's {@link #commitIndex}, or {@link #NO_INDEX} if it gave none
     */
    public synchronized boolean onRemovalReported(ServerId by, long index) {
        if (index != NO_INDEX) {
            return index > belongsAt();
        }
        SortedSet<ServerId> others = otherVoters();
        if (others.size() == 1) {
            return others.contains(by) && hadLeader;
        }
        return addAndCount(reportedRemoval, by, others);
    }

    /**
     * Takes a peer's refusal of this member's incarnation, and returns whether this member has to
     * stop. One follower is not enough: it may be left over from an earlier cluster with the same
     * settings.
     */
    public synchronized boolean onIncarnationRefused(ServerId by) {
        return addAndCount(refusedIncarnation, by, otherVoters()) || by.equals(leader);
    }

    /** Returns whether {@code agreeing} now holds at least two and most of {@code voters}. */
    private static boolean addAndCount(
            SortedSet<ServerId> agreeing, ServerId peer, SortedSet<ServerId> voters) {
        agreeing.add(peer);
        agreeing.retainAll(voters);
        return agreeing.size() >= 2 && agreeing.size() > voters.size() / 2;
    }

    private SortedSet<ServerId> otherVoters() {
        SortedSet<ServerId> others =
                new TreeSet<>(latest.voters().isEmpty() ? initialPeers : latest.voters());
        others.remove(self);
        return others;
    }

    private boolean isMember(ServerId peer) {
        return latest.voters().isEmpty()
                ? initialPeers.contains(peer)
                : contains(committed, peer) || contains(latest, peer);
    }

    private static boolean contains(Members members, ServerId server) {
        return members.isVoter(server) || members.learners().contains(server);
    }
}
