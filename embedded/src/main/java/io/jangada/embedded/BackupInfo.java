package io.jangada.embedded;

import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.backup.BackupSummary;
import io.jangada.embedded.internal.backup.NodeBackupHeader;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/** Describes an intact backup. {@link #toString} gives one line for a log. */
public final class BackupInfo {
    private final BackupSummary<NodeBackupHeader> summary;
    private final NodeBackupHeader header;

    BackupInfo(BackupSummary<NodeBackupHeader> summary) {
        this.summary = summary;
        this.header = summary.header();
    }

    /** Returns the name of the cluster that the backup was taken from. */
    public String cluster() {
        return header.clusterName();
    }

    /** Returns that cluster's id, in hexadecimal. */
    public String clusterId() {
        return Long.toHexString(header.clusterId());
    }

    /** Returns the member that took the backup. */
    public long memberId() {
        return header.memberId();
    }

    /** Returns the cluster version at {@link #index}, at which a restored cluster starts. */
    public int clusterVersion() {
        return header.clusterVersion();
    }

    /** Returns the last log index that the backup includes. */
    public long index() {
        return header.index();
    }

    /** Returns the member's term when it took the backup. A restored cluster's terms are higher. */
    public long term() {
        return header.term();
    }

    /**
     * Returns how many entries the member's log had after {@link #index}. If the backup is not
     * {@linkplain #isLinearizable linearizable}, they may have been acknowledged before it began.
     */
    public long unappliedEntries() {
        return Math.max(0, header.lastLogIndex() - header.index());
    }

    /** Returns whether the backup includes every command that was acknowledged before it began. */
    public boolean isLinearizable() {
        return header.linearizable();
    }

    /** Returns when the backup was taken, by the member's clock. */
    public Instant createdAt() {
        return Instant.ofEpochMilli(header.createdAtMillis());
    }

    /** Returns the size of the state machine's snapshot, in bytes. */
    public long stateBytes() {
        return summary.stateBytes();
    }

    /** Returns the SHA-256 of all but the file's last 32 bytes, in hexadecimal. */
    public String sha256() {
        return summary.sha256();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BackupInfo info && summary.equals(info.summary);
    }

    @Override
    public int hashCode() {
        return summary.hashCode();
    }

    @Override
    public String toString() {
        String recency =
                isLinearizable()
                        ? "linearizable"
                        : "not linearizable, without the last %d entries of the member's log"
                                .formatted(unappliedEntries());
        return "backup of cluster %s (%s) at index %d, cluster version %d, %d bytes of state, taken by member %d at %s, %s"
                .formatted(
                        Arguments.quote(cluster()),
                        clusterId(),
                        index(),
                        clusterVersion(),
                        stateBytes(),
                        memberId(),
                        createdAt(),
                        recency);
    }
}
