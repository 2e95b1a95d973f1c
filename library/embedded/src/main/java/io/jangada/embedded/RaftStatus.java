package io.jangada.embedded;

import io.jangada.node.Readiness;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.raft.ServerId;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** One member's view of itself and of the cluster, at one moment. It is immutable. */
public final class RaftStatus {
    private final Status core;
    private final int clusterVersion;
    private final Readiness readiness;
    private final boolean diskFull;
    private final List<Long> refusedMembers;
    private final @Nullable String stopReason;

    RaftStatus(NodeRuntime<?> node, BootGuard guard, @Nullable String stopReason) {
        this.core = node.status();
        this.clusterVersion = node.clusterVersion();
        this.readiness = forLibrary(node.readiness(), stopReason);
        this.refusedMembers = guard.refusedPeers().stream().map(ServerId::value).toList();
        this.diskFull = node.isDiskFull();
        this.stopReason = stopReason;
    }

    private static Readiness forLibrary(Readiness state, @Nullable String stopReason) {
        if (stopReason != null) {
            boolean refused = state.cause() == Readiness.Cause.REFUSED;
            return Readiness.notReady(
                    refused ? state.cause() : Readiness.Cause.STOPPED, stopReason);
        }
        return state;
    }

    /** Returns this member's id. */
    public long id() {
        return core.self().value();
    }

    /** Returns the leader's id, if this member knows a leader and has not stopped. */
    public OptionalLong leader() {
        ServerId leader = core.leader();
        return leader == null || stopReason != null
                ? OptionalLong.empty()
                : OptionalLong.of(leader.value());
    }

    /** Returns whether this member takes itself for the leader. It may have been deposed since. */
    public boolean isLeader() {
        return leader().equals(OptionalLong.of(id()));
    }

    /** Returns this member's current term. */
    public long term() {
        return core.currentTerm();
    }

    /** Returns the highest log index that this member knows to be committed. */
    public long commitIndex() {
        return core.commitIndex();
    }

    /** Returns the log index up to which this member has applied the log. */
    public long appliedIndex() {
        return core.lastApplied();
    }

    /** Returns the last log index that this member's newest snapshot covers, or 0. */
    public long snapshotIndex() {
        return core.snapshotIndex();
    }

    /** Returns the cluster version that this member has applied. */
    public int clusterVersion() {
        return clusterVersion;
    }

    /**
     * Returns whether this member has caught up since its start, knows a leader, and keeps up with
     * it. It suits a readiness probe.
     */
    public boolean isReady() {
        return readiness.isReady();
    }

    /** Returns {@link #isReady} with its cause and its reason. */
    public Readiness readiness() {
        return readiness;
    }

    /**
     * Returns whether this member rejects commands as {@link FailureReason#NO_SPACE}. It still
     * serves reads, and so stays ready.
     */
    public boolean isDiskFull() {
        return diskFull;
    }

    /** Returns why requests fail with {@link FailureReason#STOPPED}, if they do. */
    public Optional<String> stopReason() {
        return Optional.ofNullable(stopReason);
    }

    /**
     * Returns the ids of the members whose data directory this member refuses, because it was
     * wiped, rolled back or cloned. See {@link RaftNode#readmitMember}.
     */
    public List<Long> refusedMembers() {
        return refusedMembers;
    }

    @Override
    public String toString() {
        return "RaftStatus[id=%d, leader=%s, term=%d, commitIndex=%d, appliedIndex=%d%s]"
                .formatted(
                        id(),
                        leader().isPresent() ? leader().getAsLong() : "none",
                        term(),
                        commitIndex(),
                        appliedIndex(),
                        isReady() ? "" : ", " + readiness.reason());
    }
}
