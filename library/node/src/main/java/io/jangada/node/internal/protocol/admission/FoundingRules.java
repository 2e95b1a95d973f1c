package io.jangada.node.internal.protocol.admission;

import io.jangada.node.internal.protocol.admission.Founders.Contact;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Collection;
import java.util.List;

/**
 * Keeps an empty data directory from founding a cluster that a peer already has. A founder with an
 * empty log exchanges no message until every other founder has answered its hello or has stayed
 * unreachable, and none while a peer objects. An objection is durable, and only that peer or a
 * re-admission lifts it. node/DESIGN.md gives the reasons.
 *
 * <p>Each event of {@code FoundingGuard} maps one value to the next.
 *
 * @param stored must be durable before {@code founders} takes effect, since the member may vote
 *     once no founder is awaited
 * @param soleFounder whether this process has founded a cluster of one, which has not grown
 */
public record FoundingRules(
        Founders founders, BootState stored, boolean emptyLog, boolean soleFounder) {
    /** Starts to ask the other voters of the first configuration, if this member is one of them. */
    public FoundingRules begin(
            ServerId self, Members initial, Collection<ServerId> peers, long now, long waitNanos) {
        boolean asks = isBlank() && initial.isVoter(self);
        List<ServerId> others =
                peers.stream()
                        .filter(id -> asks && initial.isVoter(id) && !id.equals(self))
                        .toList();
        return with(Founders.asking(others, now, waitNanos));
    }

    public FoundingRules onAccepted(ServerId peer) {
        return with(stored.withoutObjection(peer))
                .with(founders.withData(peer, false).withContact(peer, Contact.ACCEPTED));
    }

    public FoundingRules onCalledWithData(ServerId peer, boolean acceptedByPeer) {
        return acceptedByPeer ? this : with(founders.withData(peer, true));
    }

    public FoundingRules onKnownWithOtherDirectory(ServerId peer, long now) {
        return with(stored.withObjection(peer, Objection.RAN_BEFORE, emptyLog))
                .giveWay(peer, Objection.RAN_BEFORE, now)
                .with(founders.withContact(peer, Contact.REFUSED));
    }

    /** A sole founder gives way only just after the founding: later, clients rely on its data. */
    public FoundingRules giveWay(ServerId peer, Objection objection, long now) {
        return soleFounder && founders.isOnProbation(now)
                ? with(stored.withFoundingRevoked(peer, objection))
                : this;
    }

    public FoundingRules onRemoved(ServerId peer, long now) {
        return founders.includes(peer) ? onKnownWithOtherDirectory(peer, now) : this;
    }

    public FoundingRules onOtherCluster(ServerId peer, boolean hasData) {
        FoundingRules next = onRefused(peer, hasData);
        if (!hasData) {
            return next.with(stored.withoutObjection(peer));
        }
        return founders.includes(peer)
                ? next.with(stored.withObjection(peer, Objection.OTHER_CLUSTER, emptyLog))
                : next;
    }

    public FoundingRules onRefused(ServerId peer, boolean hasData) {
        return with(founders.withData(peer, hasData).withContact(peer, Contact.REFUSED));
    }

    /**
     * Only an attempt that began after the wait gives a peer up, so a pause does not shorten it.
     */
    public FoundingRules onUnreachable(ServerId peer, long attemptBeganNanos) {
        return founders.hasWaited(attemptBeganNanos)
                        || founders.contacts().get(peer) != Contact.AWAITED
                ? with(founders.withContact(peer, Contact.UNREACHABLE))
                : this;
    }

    public FoundingRules with(BootState next) {
        return new FoundingRules(founders, next, emptyLog, soleFounder);
    }

    private FoundingRules with(Founders next) {
        return new FoundingRules(next, stored, emptyLog, soleFounder);
    }

    public boolean isBlank() {
        return stored.isBlank(emptyLog);
    }

    /** Whether a peer objects to this empty directory, or to the cluster that it founded. */
    public boolean isObjectedTo() {
        return (isBlank() || stored.refused()) && !stored.objections().isEmpty();
    }

    public Admission.Founding verdict() {
        if (!isBlank()) {
            return Admission.Founding.OPEN;
        }
        if (founders.contacts().containsValue(Contact.AWAITED) || isObjectedTo()) {
            return Admission.Founding.SILENT;
        }
        return founders.holdingData().isEmpty()
                ? Admission.Founding.OPEN
                : Admission.Founding.JOIN_ONLY;
    }
}
