package io.jangada.node.internal.handshake;

import io.jangada.node.Transport;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the {@link Handshake} knows of the configuration, and its rules for removals. Thread-safe.
 *
 * <p>A hello carries a committed index at which its sender was a member. If a later committed
 * configuration lacks the sender, the cluster has removed it, because ids are never reused.
 */
public final class MembershipView {
    /** Stands for an index that is not known. */
    public static final long NO_INDEX = -1;

    private final ServerId self;
    private final SortedSet<ServerId> initialPeers;

    private final SortedSet<ServerId> refusedIncarnation = new TreeSet<>();

    private Members committed = Members.NONE;
    private Members latest = Members.NONE;
    private long commitIndex;
    private boolean settled = true;
    private long addedAt = NO_INDEX;
    private @Nullable ServerId leader;

    /**
     * @param initialPeers the other members at the time when this one was created or joined
     */
    public MembershipView(ServerId self, Collection<ServerId> initialPeers) {
        this.self = self;
        this.initialPeers = new TreeSet<>(initialPeers);
    }

    /** Takes the arguments of {@link Transport#members}. */
    public synchronized void updateMembers(Members committed, long index, Members latest) {
        this.committed = committed;
        this.latest = latest;
        commitIndex = index;
    }

    /** Takes the arguments of {@link Transport#committed}. */
    public synchronized void updateCommitted(long index, boolean settled) {
        this.settled = settled;
        commitIndex = index;
    }

    /** Takes the argument of {@link Transport#leader}. */
    public synchronized void updateLeader(@Nullable ServerId leader) {
        this.leader = leader;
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
     * Whether to refuse {@code peer} whatever its hello says, because {@code member} keeps its id
     * as removed.
     */
    public synchronized boolean isKnownRemoved(ServerId peer, Transport.Receiver member) {
        return member.isRemoved(peer) && !isMember(peer);
    }

    /**
     * Whether the hello of {@code peer} shows that it was removed.
     *
     * @param belongsAt the peer's {@link #belongsAt}
     * @param wasAccepted whether this member has ever accepted the peer
     */
    synchronized boolean showsRemoval(ServerId peer, long belongsAt, boolean wasAccepted) {
        // A sole initial member that lost its disk starts a second history under the same cluster
        // id. Its indexes say nothing about members that it has never seen.
        boolean wasMember = wasAccepted || initialPeers.contains(peer);
        return wasMember && !isMember(peer) && isRemoved(peer, belongsAt);
    }

    /**
     * Whether a peer proves this member's removal, which it reports as of its {@link #commitIndex}.
     */
    synchronized boolean provesRemoval(long index) {
        return index > belongsAt();
    }

    /**
     * Takes a peer's refusal of this member's incarnation, and returns whether this member has to
     * stop. One follower is not enough: it may be left over from an earlier cluster with the same
     * settings.
     */
    synchronized boolean onIncarnationRefused(ServerId by) {
        SortedSet<ServerId> voters = otherVoters();
        refusedIncarnation.add(by);
        refusedIncarnation.retainAll(voters);
        int count = refusedIncarnation.size();
        return (count >= 2 && count > voters.size() / 2) || by.equals(leader);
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
