package io.jangada.embedded;

import io.jangada.embedded.internal.member.LocalStatus;
import io.jangada.node.Readiness;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** One member's view of itself and of the cluster, at one moment. It is immutable. */
public final class RaftStatus {
    private final LocalStatus status;

    RaftStatus(LocalStatus status) {
        this.status = status;
    }

    /** Returns this member's id. */
    public long id() {
        return status.id();
    }

    /** Returns the leader's id, if this member knows a leader and has not stopped. */
    public OptionalLong leader() {
        return status.leader();
    }

    /** Returns whether this member takes itself for the leader. It may have been deposed since. */
    public boolean isLeader() {
        return status.isLeader();
    }

    /** Returns this member's current term. */
    public long term() {
        return status.core().currentTerm();
    }

    /** Returns the highest log index that this member knows to be committed. */
    public long commitIndex() {
        return status.core().commitIndex();
    }

    /** Returns the log index up to which this member has applied the log. */
    public long appliedIndex() {
        return status.core().lastApplied();
    }

    /** Returns the last log index that this member's newest snapshot covers, or 0. */
    public long snapshotIndex() {
        return status.core().snapshotIndex();
    }

    /** Returns the cluster version that this member has applied. */
    public int clusterVersion() {
        return status.clusterVersion();
    }

    /**
     * Returns whether this member has caught up since its start, knows a leader, and keeps up with
     * it. It suits a readiness probe.
     */
    public boolean isReady() {
        return readiness().isReady();
    }

    /** Returns {@link #isReady} with its cause and its reason. */
    public Readiness readiness() {
        return status.readiness();
    }

    /**
     * Returns whether this member rejects commands as {@link FailureReason#NO_SPACE}. It still
     * serves reads, and so stays ready.
     */
    public boolean isDiskFull() {
        return status.isDiskFull();
    }

    /** Returns why requests fail with {@link FailureReason#STOPPED}, if they do. */
    public Optional<String> stopReason() {
        return Optional.ofNullable(status.stopReason());
    }

    /**
     * Returns the ids of the members whose data directory this member refuses, because it was
     * wiped, rolled back or cloned. See {@link RaftNode#readmitMember}.
     */
    public List<Long> refusedMembers() {
        return status.refusedMembers();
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
                        isReady() ? "" : ", " + readiness().reason());
    }
}
