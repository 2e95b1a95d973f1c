package io.jangada.node.internal.progress;

import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.ProgressMessage.LeaderReport;
import io.jangada.node.internal.wire.ProgressMessage.PeerProgress;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;
import io.jangada.raft.internal.PeerStatus;

import java.util.TreeMap;

/**
 * Sends a leader's {@link LeaderReport}s: to each follower once in an election timeout, and in
 * response to a probe. They bypass the protocol, so they wake no quiet member.
 */
final class LeaderReports {
    private final MemberContext<?> member;
    private final Protocol protocol;
    private final CommitStage commit;
    private final ApplyStage apply;

    /** The time since the last report to each follower. */
    private final TreeMap<ServerId, Long> ageNanos = new TreeMap<>();

    private final TreeMap<ServerId, Long> probes = new TreeMap<>();

    LeaderReports(
            MemberContext<?> member, Protocol protocol, CommitStage commit, ApplyStage apply) {
        this.apply = apply;
        this.commit = commit;
        this.member = member;
        this.protocol = protocol;
    }

    void onLeaderChanged() {
        ageNanos.clear();
        probes.clear();
    }

    /** Called at every tick. */
    void update(long elapsedNanos) {
        long timeoutNanos = member.electionTimeoutNanos();
        for (PeerStatus peer : protocol.core().peers()) {
            long age = ageNanos.getOrDefault(peer.peer(), timeoutNanos) + elapsedNanos;
            ageNanos.put(peer.peer(), age);
            if (age >= timeoutNanos && !protocol.isQuiet()) {
                send(peer);
            }
        }
    }

    void onProbe(ServerId from) {
        for (PeerStatus peer : protocol.core().peers()) {
            if (peer.peer().equals(from)) {
                probes.merge(from, 1L, Long::sum);
                send(peer);
            }
        }
    }

    /** Sums up what this leader knows of the voters other than {@code excluded}. */
    PeerProgress progressBesides(ServerId excluded) {
        Status status = protocol.core().status();
        long appliedIndex = -1;
        boolean anyKeepsUp = false;
        if (!excluded.equals(status.self())) {
            appliedIndex = member.applier().lastApplied();
            anyKeepsUp = appliedIndex >= status.commitIndex() && !apply.isBehind();
        }
        for (PeerStatus peer : protocol.core().peers()) {
            ServerId id = peer.peer();
            if (peer.heard() && !id.equals(excluded) && protocol.core().members().isVoter(id)) {
                appliedIndex = Math.max(appliedIndex, protocol.reportedIndex(id));
                anyKeepsUp |= protocol.hasApplied(id, status.commitIndex());
            }
        }
        return new PeerProgress(appliedIndex, anyKeepsUp, !member.isDiskFull());
    }

    private void send(PeerStatus peer) {
        ServerId to = peer.peer();
        Status status = protocol.core().status();
        long arrivals = member.transport().receivedChunks(to) + probes.getOrDefault(to, 0L);
        var report =
                new LeaderReport(
                        status.currentTerm(),
                        status.commitIndex(),
                        arrivals,
                        peer.heard(),
                        protocol.needsSnapshot(peer),
                        commit.stall() != null,
                        progressBesides(to));
        member.sender().send(to, new PeerMessage.Progress(report));
        ageNanos.put(to, 0L);
    }
}
