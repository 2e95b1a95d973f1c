package io.jangada.embedded.internal.admin;

import io.jangada.embedded.BackupInfo;
import io.jangada.embedded.RestoreOptions;
import io.jangada.embedded.internal.LibraryRecords;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The validated settings of a {@link RestoreOptions}. */
public record RestoreSettings(
        @Nullable String sourceCluster,
        String token,
        long skippedIndexes,
        long skippedTerms,
        Set<Long> skippedGroups) {
    /** For one group, if the source names the cluster of many hosts. */
    public RestoreSettings forGroup(long group) {
        return new RestoreSettings(
                sourceCluster == null ? null : sourceCluster + "." + group,
                token,
                skippedIndexes,
                skippedTerms,
                Set.of());
    }

    /** Members have the same id only if they start with the same state at the same index. */
    public long clusterId(String cluster, BackupInfo backup) {
        return LibraryRecords.digest(
                "%s %s %d %d %s"
                        .formatted(cluster, backup.sha256(), skippedIndexes, skippedTerms, token));
    }
}
