package io.jangada.node.internal.repair;

import io.jangada.node.Config;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.context.ProtocolRunner;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.raft.Raft;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.SortedSet;

/**
 * Knows which peers may be sent repair messages, and sends them. Owned by the driver.
 *
 * <p>The messages belong to cluster version 2. A member with a damaged log may be unable to apply
 * the entry that raised the version, so it also sends them if it and the peer allow that version.
 */
final class RepairPeers {
    private static final int CLUSTER_VERSION = 2;

    private final Config config;
    private final Raft raft;
    private final NodeState state;
    private final VersionTracker versions;
    private final ProtocolRunner runner;
    private final MessageSender sender;

    RepairPeers(MemberContext<?> member, ProtocolRunner runner, VersionTracker versions) {
        this.config = member.config();
        this.raft = runner.protocol().core();
        this.state = member.applier().state();
        this.versions = versions;
        this.runner = runner;
        this.sender = member.sender();
    }

    /** The other members of the latest configuration. */
    SortedSet<ServerId> others() {
        SortedSet<ServerId> others = raft.members().all();
        others.remove(config.self());
        return others;
    }

    /** The peers to ask. They need not be members: the configuration may be what is damaged. */
    List<ServerId> capable() {
        return connected().stream().filter(peer -> !isIncapable(peer)).toList();
    }

    /** The servers that have connected since this member started. */
    List<ServerId> connected() {
        return versions.advertisers().stream().filter(peer -> !peer.equals(config.self())).toList();
    }

    /** Whether {@code peer} is known to take no repair messages from this member. */
    boolean isIncapable(ServerId peer) {
        VersionSupport support = versions.advertisedBy(peer);
        return state.clusterVersion() < CLUSTER_VERSION
                && (state.support().allowed() < CLUSTER_VERSION
                        || (support != null && support.allowed() < CLUSTER_VERSION));
    }

    /** Whether some peer takes repair messages, and no member is known not to. */
    boolean canRepair() {
        return !capable().isEmpty() && others().stream().noneMatch(this::isIncapable);
    }

    SortedSet<ServerId> incapable() {
        SortedSet<ServerId> incapable = others();
        incapable.addAll(connected());
        incapable.removeIf(peer -> !isIncapable(peer));
        return incapable;
    }

    void send(ServerId to, RepairMessage message) {
        if (!runner.facts().admission().isSilent()) {
            sender.send(to, new PeerMessage.Repair(raft.durableTerm(), message));
        }
    }
}
