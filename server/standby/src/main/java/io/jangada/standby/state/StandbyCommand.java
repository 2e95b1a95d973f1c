package io.jangada.standby.state;

import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;

import java.util.List;

/**
 * What a standby and its source propose. Each entry also carries a session's fencing token, which
 * the commands from {@link BeginAttempt} on ignore. The components of a command are its stored
 * {@linkplain RecordCodec format}.
 */
public sealed interface StandbyCommand {
    /**
     * Starts a session, after which the commands of earlier ones have no effect. It makes a cluster
     * without data a standby.
     */
    record Claim(String source) implements StandbyCommand {}

    /** Stores a piece of a snapshot, or of the events that a {@link WriteRevisions} completes. */
    record Stage(boolean isCopy, Bytes piece) implements StandbyCommand {}

    /** Replaces the store and the users with the staged snapshot. */
    record InstallCopy(SourceMark mark, AuthStamp auth) implements StandbyCommand {}

    /**
     * Writes whole revisions, whose events are the staged pieces followed by {@code tail}.
     *
     * @param leases those of the events that the store lacks
     */
    record WriteRevisions(List<LeaseTtl> leases, Bytes tail) implements StandbyCommand {}

    /** Grants, changes and ends leases. One that still has keys ends with a later command. */
    record SetLeases(List<LeaseTtl> leases) implements StandbyCommand {}

    record SetAuth(AuthStamp stamp, AuthStore.State state) implements StandbyCommand {}

    record CompactTo(long revision) implements StandbyCommand {}

    record SetMark(SourceMark mark) implements StandbyCommand {}

    /** Ends the following, until an operator decides which side is right. */
    record Stop(String reason) implements StandbyCommand {}

    /** The promotion of cluster version 3, which logs of 0.7.0 hold. Nothing proposes it. */
    record Promote(long lastRevision, long bumpedRevision, SourceMark mark)
            implements StandbyCommand {}

    /** Begins a history that the source has begun at the store's revision. */
    record AdoptHistory(History history) implements StandbyCommand {}

    record SetMembers(List<String> clientUrls) implements StandbyCommand {}

    /**
     * Makes the cluster writable by a fork, if its store is at {@code lastRevision}. Unless it is
     * forced, the fork's token must be the fence of the active attempt. A fenced cluster needs no
     * claim.
     */
    record TakeOver(long lastRevision, boolean isForced, Fork fork, SourceMark mark)
            implements StandbyCommand {}

    /** Takes effect if the latest attempt has the fence {@code previousId}, and is not active. */
    record BeginAttempt(long previousId, Attempt attempt) implements StandbyCommand {}

    /** After this, the attempt cannot promote the standby, so its fence may be lifted. */
    record GiveUpAttempt(long fenceId) implements StandbyCommand {}

    /**
     * Records what the old source has done since the promotion that jumped to {@code
     * firstRevision}.
     */
    record ReportOldSource(long firstRevision, long sourceRevision, Promotion.OldSource news)
            implements StandbyCommand {}

    /** Stops all writes of a cluster that is neither a standby nor fenced by another one. */
    record RaiseFence(Fence fence) implements StandbyCommand {}

    record LiftFence(long fenceId) implements StandbyCommand {}

    /**
     * Makes a read-only cluster a standby of another source, if its store is at {@code revision}.
     *
     * @param fenceId the fence that it must have; 0 for a standby
     * @param keepsStore false if a copy has to replace the store
     */
    record Follow(long revision, long fenceId, Route route, SourceMark mark, boolean keepsStore)
            implements StandbyCommand {}

    /**
     * @param ttl in seconds; 0 if the source has no such lease
     */
    record LeaseTtl(long id, long ttl) {}
}
