package io.jangada.embedded.internal.admin;

import io.jangada.embedded.BackupInfo;
import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.LibraryRecords;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The validated settings of a {@code RestoreOptions}. */
public record RestoreSettings(
        @Nullable String sourceCluster,
        String token,
        long skippedIndexes,
        long skippedTerms,
        Set<Long> skippedGroups) {
    public static final RestoreSettings DEFAULT = new RestoreSettings(null, "", 0, 0, Set.of());

    private static final long SKIPPED_INDEXES_MAX = 1L << 48;
    private static final long SKIPPED_TERMS_MAX = 1L << 32;

    public RestoreSettings {
        Arguments.requireNonNull("token", token);
        Arguments.requireRange("skippedIndexes", skippedIndexes, 0, SKIPPED_INDEXES_MAX);
        Arguments.requireRange("skippedTerms", skippedTerms, 0, SKIPPED_TERMS_MAX);
        skippedGroups = Set.copyOf(Arguments.requireNonNull("groups", skippedGroups));
        skippedGroups.forEach(
                group -> Arguments.requireRange("each skipped group", group, 0, Long.MAX_VALUE));
    }

    public RestoreSettings withSourceCluster(String name) {
        return new RestoreSettings(
                Arguments.requireClusterName(name),
                token,
                skippedIndexes,
                skippedTerms,
                skippedGroups);
    }

    public RestoreSettings withToken(String token) {
        return new RestoreSettings(
                sourceCluster, token, skippedIndexes, skippedTerms, skippedGroups);
    }

    public RestoreSettings withSkippedIndexes(long count) {
        return new RestoreSettings(sourceCluster, token, count, skippedTerms, skippedGroups);
    }

    public RestoreSettings withSkippedTerms(long count) {
        return new RestoreSettings(sourceCluster, token, skippedIndexes, count, skippedGroups);
    }

    public RestoreSettings withSkippedGroups(Set<Long> groups) {

        return new RestoreSettings(sourceCluster, token, skippedIndexes, skippedTerms, groups);
    }

    /** For one group, if the source names the cluster of many hosts. */
    public RestoreSettings forGroup(long group) {
        return new RestoreSettings(
                sourceCluster == null ? null : sourceCluster + "." + group,
                token,
                skippedIndexes,
                skippedTerms,
                Set.of());
    }

    /**
     * Members have the same id only if they start with the same state. The prefix keeps out members
     * that 0.8.0 has restored, whose low indexes could win the first election.
     */
    public long clusterId(String cluster, BackupInfo backup) {
        return LibraryRecords.digest(
                "fork %s %s %d %d %s"
                        .formatted(cluster, backup.sha256(), skippedIndexes, skippedTerms, token));
    }
}
