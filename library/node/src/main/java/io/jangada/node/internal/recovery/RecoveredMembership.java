package io.jangada.node.internal.recovery;

import io.jangada.node.internal.disk.RecoveryException;
import io.jangada.node.internal.snapshotfile.Manifest;
import io.jangada.node.internal.wal.DamagedEntry;
import io.jangada.node.internal.wal.WalRecordMetadata;
import io.jangada.node.internal.wal.WalRecordType;
import io.jangada.raft.Members;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * Tells from the log so far whether this member has peers, which could resend a damaged entry.
 *
 * @param newestManifest the newest readable manifest, whose configuration is valid even if its data
 *     is corrupt
 * @param startedAlone whether the cluster began with only this member
 * @param forcingNewCluster whether it is the only member from now on, whatever the log and
 *     snapshots say
 */
public record RecoveredMembership(
        RecoveredLog log,
        @Nullable Manifest newestManifest,
        boolean startedAlone,
        boolean forcingNewCluster) {
    /** The latest configuration; null if that is the initial one. */
    public @Nullable Members members() throws RecoveryException {
        Map.Entry<Long, Members> latest = log.configurations.lastEntry();
        if (newestManifest != null
                && (latest == null || latest.getKey() <= newestManifest.index())) {
            return RecoveredLog.decode(
                    newestManifest.members(), "snapshot " + newestManifest.index());
        }
        return latest == null ? null : latest.getValue();
    }

    /** Whether the compacted entries may have held a configuration that no snapshot records. */
    boolean mayHideConfiguration() {
        return log.base() > 0
                && log.configurations.isEmpty()
                && (newestManifest == null || newestManifest.index() < log.base());
    }

    /** Whether a damaged entry may be a later configuration than {@link #members}. */
    boolean mayLackConfiguration() {
        return log.damage.after(latestConfigurationIndex()).stream()
                .anyMatch(DamagedEntry::mayBeConfiguration);
    }

    private long latestConfigurationIndex() {
        long inLog = log.configurations.isEmpty() ? 0 : log.configurations.lastKey();
        return newestManifest == null ? inLog : Math.max(inLog, newestManifest.index());
    }

    /** Whether this member is known to be the only voter. */
    public boolean isAlone() throws RecoveryException {
        if (forcingNewCluster || mayHideConfiguration()) {
            return forcingNewCluster;
        }
        if (log.damage.hasConfigurationAfter(latestConfigurationIndex())) {
            return false;
        }
        Members members = members();
        if (members == null || members.voters().isEmpty()) {
            return startedAlone;
        }
        return members.voters().size() == 1 && !members.isJoint();
    }

    /**
     * Whether this member is the only voter when the next record is corrupt. If there is a learner
     * and the record may have been a configuration, it may have promoted the learner, so the answer
     * is no.
     */
    boolean isAloneDespite(@Nullable WalRecordMetadata metadata) throws RecoveryException {
        Members members = members();
        boolean harmless = metadata != null && metadata.type() != WalRecordType.CONFIGURATION;
        return isAlone()
                && (forcingNewCluster
                        || members == null
                        || members.learners().isEmpty()
                        || harmless);
    }

    /** Whether another member may have a copy of a damaged entry. A learner may. */
    boolean mayHavePeers() throws RecoveryException {
        Members members = members();
        return !forcingNewCluster
                && (!isAlone() || (members != null && !members.learners().isEmpty()));
    }
}
