package io.jangada.node.internal.repair;

import io.jangada.node.VersionSupport;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.SortedSet;

/**
 * Knows which peers may be sent repair messages, and sends them. Owned by the driver.
 *
 * <p>The messages belong to cluster version 2. A member with a damaged log may be unable to apply
 * the entry that raised the version, so it also sends them if it and the peer allow that version.
 */
record RepairPeers(MemberContext<?> member, ProtocolRunner runner, VersionTracker versions) {
    private static final int CLUSTER_VERSION = 2;

    /** The other members of the latest configuration. */
    SortedSet<ServerId> others() {
        SortedSet<ServerId> others = runner.protocol().core().members().all();
        others.remove(member.config().self());
        return others;
    }

    /** The peers to ask. They need not be members: the configuration may be what is damaged. */
    List<ServerId> capable() {
        return connected().stream().filter(peer -> !isIncapable(peer)).toList();
    }

    /** The servers that have connected since this member started. */
    List<ServerId> connected() {
        ServerId self = member.config().self();
        return versions.advertisers().stream().filter(peer -> !peer.equals(self)).toList();
    }

    /** Whether {@code peer} is known to take no repair messages from this member. */
    boolean isIncapable(ServerId peer) {
        NodeState state = member.applier().state();
        VersionSupport support = versions.advertisedBy(peer);
        return state.clusterVersion() < CLUSTER_VERSION
                && (state.support().allowed() < CLUSTER_VERSION
                        || (support != null && support.allowed() < CLUSTER_VERSION));
    }

    /** Whether some peer takes repair messages, and no member is known not to. */
    boolean canRepair() {
        return !capable().isEmpty() && others().stream().noneMatch(this::isIncapable);
    }

    /** Describes the peers to the protocol. A new leader may not have connected yet. */
    ProtocolInput.RepairPolled poll(boolean snapshotPromised) {
        SortedSet<ServerId> incapable = others();
        incapable.addAll(connected());
        ServerId leader = runner.leader().id();
        if (leader != null) {
            incapable.add(leader);
        }
        incapable.removeIf(peer -> !isIncapable(peer));
        return new ProtocolInput.RepairPolled(connected(), incapable, snapshotPromised);
    }

    void send(ServerId to, RepairMessage message) {
        if (!runner.facts().admission().isSilent()) {
            long term = runner.protocol().core().durableTerm();
            member.sender().send(to, new PeerMessage.Repair(term, message));
        }
    }
}
