package io.jangada.node.internal.repair;

import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.membership.VersionTracker;
import io.jangada.node.internal.protocol.ReadmissionGate;
import io.jangada.node.internal.queue.MessageSender;
import io.jangada.node.internal.wire.RepairCodec;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.raft.Message;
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
public final class RepairPeers {
    private static final int CLUSTER_VERSION = 2;

    private final Config config;
    private final Raft raft;
    private final NodeState state;
    private final VersionTracker versions;
    private final ReadmissionGate readmission;
    private final MessageSender sender;

    public RepairPeers(
            Config config,
            Raft raft,
            NodeState state,
            VersionTracker versions,
            ReadmissionGate readmission,
            MessageSender sender) {
        this.config = config;
        this.raft = raft;
        this.state = state;
        this.versions = versions;
        this.readmission = readmission;
        this.sender = sender;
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

    void send(ServerId to, RepairMessage message) {
        Frame frame = RepairCodec.encode(config.group(), raft.durableTerm(), message);
        if (readmission.allows(frame.message())) {
            sender.send(to, frame.message(), frame.payloads());
        }
    }

    void send(ServerId to, Message.AppendRejected rejection) {
        if (readmission.allows(rejection)) {
            sender.send(to, rejection, List.of());
        }
    }
}
