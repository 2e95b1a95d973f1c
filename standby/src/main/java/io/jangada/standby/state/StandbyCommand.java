package io.jangada.standby.state;

import io.jangada.kv.auth.AuthStore;
import io.jangada.raft.Bytes;

import java.util.List;

/** What the leader of a standby proposes. Each entry also carries its session's fencing token. */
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

    /** Ends the following for good. */
    record Stop(String reason) implements StandbyCommand {}

    /** Makes the cluster writable for good, if its store is at the promotion's last revision. */
    record Promote(StandbyState.Promotion promotion, SourceMark mark) implements StandbyCommand {}

    /**
     * @param ttl in seconds; 0 if the source has no such lease
     */
    record LeaseTtl(long id, long ttl) {}
}
