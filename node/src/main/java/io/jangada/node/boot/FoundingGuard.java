package io.jangada.node.boot;

import io.jangada.node.internal.protocol.Admission;
import io.jangada.node.internal.protocol.BootState;
import io.jangada.node.internal.protocol.Founders;
import io.jangada.node.internal.protocol.Founders.Contact;
import io.jangada.node.internal.protocol.Objection;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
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
    private final ServerId self;
    private final BootGuard boots;
    private final LongSupplier clock;
    private final AtomicReference<Founders> founders = new AtomicReference<>(Founders.NONE);

    private volatile Members members = Members.NONE;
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
        Members initial = members;
        List<ServerId> others =
                (isBlank() || isNewCluster()) && initial.isVoter(self)
                        ? peers.stream()
                                .filter(peer -> initial.isVoter(peer) && !peer.equals(self))
                                .toList()
                        : List.of();
        founders.set(Founders.asking(others, clock.getAsLong(), waitNanos));
        begun = true;
        foundedAlone = startedBlank && isAlone();
    }

    /** Whether the transport supports this guard. */
    boolean hasBegun() {
        return begun;
    }

    /** The peer has accepted this member's hello. */
    public void onAccepted(ServerId peer) {
        boots.update(state -> state.withoutObjection(peer));
        founders.updateAndGet(all -> all.withData(peer, false).withContact(peer, Contact.ACCEPTED));
    }

    /**
     * The peer's own hello shows data, so the cluster exists even if the peer cannot be reached.
     */
    public void onCalledWithData(ServerId peer) {
        founders.updateAndGet(all -> boots.isAcceptedBy(peer) ? all : all.withData(peer, true));
    }

    /** The peer knows this member with another data directory. */
    public void onKnownWithOtherDirectory(ServerId peer) {
        recordObjection(peer, Objection.RAN_BEFORE);
        onKnownByUnlistedPeer(peer);
        founders.updateAndGet(all -> all.withContact(peer, Contact.REFUSED));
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
        if (isSoleFounder() && founders().isOnProbation(clock.getAsLong())) {
            boots.restrict(state -> state.withFoundingRevoked(peer, objection));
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
        if (founders().includes(peer)) {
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
            boots.update(state -> state.withoutObjection(peer));
        } else if (founders().includes(peer)) {
            recordObjection(peer, Objection.OTHER_CLUSTER);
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
        founders.updateAndGet(
                all -> all.withData(peer, hasData).withContact(peer, Contact.REFUSED));
    }

    /**
     * A hello got no answer, or its connection has ended.
     *
     * @param attemptNanos how long ago the attempt began
     */
    public void onUnreachable(ServerId peer, long attemptNanos) {
        long began = clock.getAsLong() - attemptNanos;
        founders.updateAndGet(all -> all.withFailedAttempt(peer, began));
    }

    /** Call it before the answer is noted: the member may vote once no founder is awaited. */
    private void recordObjection(ServerId peer, Objection objection) {
        boots.restrict(state -> state.withObjection(peer, objection, boots.hasEmptyLog()));
    }

    private boolean isBlank() {
        return boots.state().isBlank(boots.hasEmptyLog());
    }

    /** Whether this member still waits for the answer of a founder. */
    public boolean isAsking() {
        return isBlank() && !founders().select(Contact.AWAITED).isEmpty();
    }

    /** Whether a peer objects to this member's empty directory, or to the cluster it founded. */
    public boolean isRefused() {
        return boots.state().isObjectedTo(boots.hasEmptyLog());
    }

    /** Whether this member may send or receive {@code message}. */
    public boolean allows(Message message) {
        return verdict().allows(message);
    }

    /** Whether a member with an empty log may be elected. */
    public boolean mayFound() {
        return verdict() == Admission.Founding.OPEN;
    }

    private Admission.Founding verdict() {
        return founders().verdict(boots.state(), boots.hasEmptyLog());
    }

    private Founders founders() {
        return Objects.requireNonNull(founders.get());
    }

    /**
     * Takes an accepted hello, and returns the next value of {@link BootState#newCluster}. It is
     * written with the peer's boot, and so is durable before the first election.
     */
    boolean observeHello(ServerId peer, BootClaim claim) {
        BootState state = boots.state();
        if (!begun || !isBlank()) {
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
            boots.restrict(state -> state.withNewCluster(false));
        }
    }

    /** Whether this member saw its cluster founded, and no member hold the initial version. */
    public boolean isNewCluster() {
        return boots.state().newCluster();
    }

    /** The founders that this member has asked, and that do not run as members of its cluster. */
    public SortedSet<ServerId> absentFounders() {
        return founders().select(Contact.REFUSED, Contact.UNREACHABLE);
    }

    /** Says why this member does not found a cluster, and what to do; null if it may. */
    public @Nullable String describe() {
        SortedMap<ServerId, Objection> objections = boots.state().objections();
        if (boots.isRefused() && !objections.isEmpty()) {
            Map.Entry<ServerId, Objection> first = objections.firstEntry();
            return RefusalAdvice.foundedAgain(self, first.getKey(), first.getValue());
        }
        if (!isBlank()) {
            return null;
        }
        if (!objections.isEmpty()) {
            Map.Entry<ServerId, Objection> first = objections.firstEntry();
            return RefusalAdvice.emptyDirectory(self, first.getKey(), first.getValue());
        }
        Set<ServerId> awaited = founders().select(Contact.AWAITED);
        Set<ServerId> holdingData = founders().holdingData();
        if (!awaited.isEmpty()) {
            return "this member has no data, and is asking the members %s whether the cluster exists"
                    .formatted(awaited);
        }
        return holdingData.isEmpty() ? null : RefusalAdvice.awaitsLeader(holdingData);
    }
}
