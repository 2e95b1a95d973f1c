package io.jangada.node.internal.repair;

import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.SortedSet;

/** Knows which peers to ask for repairs, and sends them the messages. Owned by the driver. */
record RepairPeers(MemberContext<?> member, ProtocolRunner runner, VersionTracker versions) {

    /** The other members of the latest configuration. */
    SortedSet<ServerId> others() {
        SortedSet<ServerId> others = runner.protocol().core().members().all();
        others.remove(member.config().self());
        return others;
    }

    /**
     * The peers to ask: those that have connected since this member started. They need not be
     * members, because the configuration may be what is damaged.
     */
    List<ServerId> connected() {
        ServerId self = member.config().self();
        return versions.advertisers().stream().filter(peer -> !peer.equals(self)).toList();
    }

    boolean canRepair() {
        return !connected().isEmpty();
    }

    ProtocolInput.RepairPolled poll(boolean snapshotPromised) {
        return new ProtocolInput.RepairPolled(connected(), snapshotPromised);
    }

    void send(ServerId to, RepairMessage message) {
        if (!runner.facts().admission().isSilent()) {
            long term = runner.protocol().core().durableTerm();
            member.sender().send(to, new PeerMessage.Repair(term, message));
        }
    }
}
