package io.jangada.node.internal.member;

import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.codec.CodecSupport;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.timer.table.TimerTable;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Map;

/** Shows {@link PeerCodecs} the cluster as a member has applied it. Any thread. */
record AppliedCluster(Member<?> member, NodeState state) implements PeerCodecs.Cluster {
    @Override
    public Members members() {
        return member.members();
    }

    @Override
    public boolean isUnreachable(ServerId peer) {
        return member.context.transport().isUnreachable(peer);
    }

    @Override
    public boolean hasCaughtUp() {
        return member.hasCaughtUp();
    }

    @Override
    public int version() {
        return state.clusterVersion();
    }

    @Override
    public Map<ServerId, CodecSupport> recorded() {
        return state.codecs().members();
    }

    @Override
    public int usedVersion() {
        return state.codecs().usedVersion();
    }

    @Override
    public boolean isUnused() {
        return state.isUnused();
    }

    @Override
    public boolean hasTime() {
        return state.timers().millis() != TimerTable.NO_TIME;
    }

    @Override
    public boolean hasSessions() {
        return member.sessionStats().sessions() > 0;
    }
}
