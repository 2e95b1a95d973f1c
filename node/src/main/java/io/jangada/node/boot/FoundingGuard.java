package io.jangada.node.boot;

import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongSupplier;

/**
 * Keeps an empty data directory from founding a cluster that a peer already has. A founder with an
 * empty log exchanges no message until every other founder has answered its hello or has stayed
 * unreachable, and none while a peer objects. An objection is durable, and only that peer or a
 * re-admission lifts it. node/DESIGN.md gives the reasons.
 *
 * <p>Thread-safe. The transport calls {@link #begin} and the methods {@code on…}, which may wait
 * for the disk like those of {@link BootGuard}. The others never block.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class FoundingGuard {
    /** The outcome of the latest hello to a peer. */
    private enum Contact {
        ACCEPTED,
        REFUSED,
        UNREACHABLE
    }

    /** For how many times the wait a sole founder gives way to a cluster that knows it. */
    private static final int PROBATION_WAITS = 10;

    private final ServerId self;
    private final BootGuard boots;
    private final LongSupplier clock;

    /** The founders that have neither answered nor been given up. */
    private final Set<ServerId> awaited = new ConcurrentSkipListSet<>();

    /** The founders at whose address a server with data runs that has not accepted this member. */
    private final Set<ServerId> holdingData = new ConcurrentSkipListSet<>();

    private final Map<ServerId, Contact> contacts = new ConcurrentSkipListMap<>();

    /** The other founders; none unless this founder has an empty log or a new cluster. */
    private final Set<ServerId> founders = new ConcurrentSkipListSet<>();

    private volatile Members members = Members.NONE;
    private volatile long giveUpNanos;
    private volatile long probationEndNanos;
    private volatile boolean startedBlank;
    private volatile boolean foundedAlone;
    private volatile boolean begun;
    private volatile boolean versionHeld;

    FoundingGuard(ServerId self, BootGuard boots, LongSupplier clock) {
        this.self = self;
        this.boots = boots;
        this.clock = clock;
    }

    void updateLatest(Members latest) {
        members = latest;
    }

    /** A sole founder may have elected itself by the time the transport calls {@link #begin}. */
    void onEmptyLog() {
        startedBlank = true;
    }

    private boolean isAlone() {
        return members.all().equals(Set.of(self));
    }

    /**
     * Starts to ask, before the first hello. Without this call the member waits for no founder.
     *
     * @param peers the peers whose hellos the transport reports on
     * @param waitNanos how long to keep trying a founder that cannot be reached
     */
    public void begin(Collection<ServerId> peers, long waitNanos) {
        long now = clock.getAsLong();
        giveUpNanos = now + waitNanos;
        probationEndNanos = now + PROBATION_WAITS * waitNanos;
        begun = true;
        Members initial = members;
        foundedAlone = startedBlank && isAlone();
        if ((boots.isBlank() || boots.isNewCluster()) && initial.isVoter(self)) {
            peers.stream().filter(initial::isVoter).forEach(founders::add);
            founders.remove(self);
            awaited.addAll(founders);
        }
    }

    /** Whether the transport supports this guard. */
    boolean hasBegun() {
        return begun;
    }

    /** The peer has accepted this member's hello. */
    public void onAccepted(ServerId peer) {
        boots.withdrawObjection(peer);
        holdingData.remove(peer);
        recordAnswer(peer, Contact.ACCEPTED);
    }

    /**
     * The peer's own hello shows data, so the cluster exists even if the peer cannot be reached.
     */
    public void onCalledWithData(ServerId peer) {
        // Checked after the addition, because the acceptance may arrive on another thread.
        if (founders.contains(peer) && holdingData.add(peer) && boots.isAcceptedBy(peer)) {
            holdingData.remove(peer);
        }
    }

    /** The peer knows this member with another data directory. */
    public void onKnownWithOtherDirectory(ServerId peer) {
        boots.recordObjection(peer, Objection.RAN_BEFORE);
        onKnownByUnlistedPeer(peer);
        recordAnswer(peer, Contact.REFUSED);
    }

    /**
     * A peer that the configuration need not list knows this member with another data directory. A
     * sole founder has no founder to ask, and learns only this way that its cluster exists and has
     * grown. It gives way only just after the founding: later, clients rely on its own data.
     */
    public void onKnownByUnlistedPeer(ServerId peer) {
        giveWay(peer, Objection.RAN_BEFORE);
    }

    /**
     * A server with the data of another cluster expects one of its members at this address. That is
     * how a restored or forced cluster appears to its sole founder, whose settings give other ids.
     */
    public void onCalledByOtherCluster(ServerId caller) {
        giveWay(caller, Objection.OTHER_CLUSTER);
    }

    private void giveWay(ServerId peer, Objection objection) {
        if (isSoleFounder() && clock.getAsLong() - probationEndNanos < 0) {
            boots.revokeFounding(peer, objection);
        }
    }

    /**
     * Whether this process has founded a cluster of one, which has not grown. A restored or forced
     * member has not: it starts with a log.
     */
    public boolean isSoleFounder() {
        return foundedAlone && isAlone();
    }

    /** The peer reports that the cluster has removed this member. */
    public void onRemoved(ServerId peer) {
        if (founders.contains(peer)) {
            onKnownWithOtherDirectory(peer);
        }
    }

    /**
     * A member of another cluster answers at the peer's address.
     *
     * @param hasData false if its log is known to be empty, as with a mistyped setting
     */
    public void onOtherCluster(ServerId peer, boolean hasData) {
        if (!hasData) {
            boots.withdrawObjection(peer);
        } else if (founders.contains(peer)) {
            boots.recordObjection(peer, Objection.OTHER_CLUSTER);
        }
        onRefused(peer, hasData);
    }

    /**
     * The server at the peer's address refuses this member for a reason that says nothing about
     * this member's past, for example because it has replaced that peer.
     *
     * @param hasData false if its log is known to be empty
     */
    public void onRefused(ServerId peer, boolean hasData) {
        if (hasData && founders.contains(peer)) {
            holdingData.add(peer);
        } else {
            holdingData.remove(peer);
        }
        recordAnswer(peer, Contact.REFUSED);
    }

    /**
     * A hello got no answer, or its connection has ended. Only an attempt that began after the wait
     * gives the peer up, so a pause of this member does not shorten the wait.
     *
     * @param attemptNanos how long ago the attempt began
     */
    public void onUnreachable(ServerId peer, long attemptNanos) {
        if (clock.getAsLong() - attemptNanos - giveUpNanos >= 0 || !awaited.contains(peer)) {
            recordAnswer(peer, Contact.UNREACHABLE);
        }
    }

    /** Call it last: the Raft thread may vote as soon as no founder is awaited. */
    private void recordAnswer(ServerId peer, Contact contact) {
        if (founders.contains(peer)) {
            contacts.put(peer, contact);
            awaited.remove(peer);
        }
    }

    /** Whether this member still waits for the answer of a founder. */
    public boolean isAsking() {
        return boots.isBlank() && !awaited.isEmpty();
    }

    /** Whether a peer objects to this member's empty directory, or to the cluster it founded. */
    public boolean isRefused() {
        return (boots.isBlank() || boots.isRefused()) && !boots.objections().isEmpty();
    }

    /** Whether this member may send or receive {@code message}. */
    public boolean allows(Message message) {
        if (!boots.isBlank()) {
            return true;
        }
        return !isAsking() && !isRefused() && (holdingData.isEmpty() || !isFounding(message));
    }

    /** Whether the message asks to elect a member with an empty log. */
    private static boolean isFounding(Message message) {
        return (message instanceof Message.PreVote poll && poll.lastLogIndex() == 0)
                || (message instanceof Message.RequestVote vote && vote.lastLogIndex() == 0);
    }

    /**
     * Takes an accepted hello, and returns the next value of {@link BootState#newCluster}. It is
     * written with the peer's boot, and so is durable before the first election.
     */
    boolean observeHello(ServerId peer, BootClaim claim, BootState state) {
        if (!begun || !boots.isBlank()) {
            return state.newCluster();
        }
        return (state.newCluster() || state.peers().isEmpty())
                && (claim.emptyLog() || state.peers().containsKey(peer))
                && members.isVoter(self)
                && !versionHeld;
    }

    /**
     * A member holds the initial cluster version, so an absent founder may run an older release.
     * The Raft thread calls it, and waits for the disk only the first time.
     */
    public void onVersionHeld() {
        if (!versionHeld) {
            versionHeld = true;
            boots.endNewCluster();
        }
    }

    /** Whether this member saw its cluster founded, and no member hold the initial version. */
    public boolean isNewCluster() {
        return boots.isNewCluster();
    }

    /** The founders that this member has asked, and that do not run as members of its cluster. */
    public SortedSet<ServerId> absentFounders() {
        SortedSet<ServerId> absent = new TreeSet<>(contacts.keySet());
        absent.removeIf(founder -> contacts.get(founder) == Contact.ACCEPTED);
        return absent;
    }

    /** Says why this member does not found a cluster, and what to do; null if it may. */
    public @Nullable String describe() {
        SortedMap<ServerId, Objection> objections = boots.objections();
        if (boots.isRefused() && !objections.isEmpty()) {
            Map.Entry<ServerId, Objection> first = objections.firstEntry();
            return RefusalAdvice.foundedAgain(self, first.getKey(), first.getValue());
        }
        if (!boots.isBlank()) {
            return null;
        }
        if (!objections.isEmpty()) {
            Map.Entry<ServerId, Objection> first = objections.firstEntry();
            return RefusalAdvice.emptyDirectory(self, first.getKey(), first.getValue());
        }
        if (!awaited.isEmpty()) {
            return "this member has no data, and is asking the members %s whether the cluster exists"
                    .formatted(awaited);
        }
        return holdingData.isEmpty() ? null : RefusalAdvice.awaitsLeader(holdingData);
    }
}
