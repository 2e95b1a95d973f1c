package io.jangada.embedded.internal.member;

import io.jangada.node.Readiness;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.OptionalLong;

/** What a {@code RaftStatus} shows of one member at one moment. */
public record LocalStatus(
        Status core,
        int clusterVersion,
        Readiness readiness,
        List<Long> refusedMembers,
        boolean isDiskFull,
        @Nullable String stopReason) {
    static LocalStatus of(NodeRuntime<?> node, BootGuard guard, @Nullable String stopReason) {
        return new LocalStatus(
                node.status(),
                node.clusterVersion(),
                forLibrary(node.readiness(), stopReason),
                guard.refusedPeers().stream().map(ServerId::value).toList(),
                node.isDiskFull(),
                stopReason);
    }

    private static Readiness forLibrary(Readiness state, @Nullable String stopReason) {
        if (stopReason != null) {
            boolean refused = state.cause() == Readiness.Cause.REFUSED;
            return Readiness.notReady(
                    refused ? state.cause() : Readiness.Cause.STOPPED, stopReason);
        }
        return state;
    }

    public long id() {
        return core.self().value();
    }

    public OptionalLong leader() {
        ServerId leader = core.leader();
        return leader == null || stopReason != null
                ? OptionalLong.empty()
                : OptionalLong.of(leader.value());
    }

    public boolean isLeader() {
        return leader().equals(OptionalLong.of(id()));
    }
}
