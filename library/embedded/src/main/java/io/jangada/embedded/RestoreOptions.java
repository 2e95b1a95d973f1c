package io.jangada.embedded;

import io.jangada.embedded.internal.Arguments;
import io.jangada.embedded.internal.admin.RestoreSettings;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Set;

/**
 * The options of {@link RaftNodeBuilder#restore(Path, RestoreOptions)}. Use the same ones on every
 * member. Instances are immutable.
 */
public final class RestoreOptions {
    /** No token and no skipped indexes or terms, from a cluster with the same name. */
    public static final RestoreOptions DEFAULT = new RestoreOptions(null, "", 0, 0, Set.of());

    private static final long SKIPPED_INDEXES_MAX = 1L << 48;
    private static final long SKIPPED_TERMS_MAX = 1L << 32;

    private final @Nullable String sourceCluster;
    private final String token;
    private final long skippedIndexes;
    private final long skippedTerms;
    private final Set<Long> skippedGroups;

    private RestoreOptions(
            @Nullable String sourceCluster,
            String token,
            long skippedIndexes,
            long skippedTerms,
            Set<Long> skippedGroups) {
        this.sourceCluster = sourceCluster;
        this.token = token;
        this.skippedIndexes = skippedIndexes;
        this.skippedTerms = skippedTerms;
        this.skippedGroups = skippedGroups;
    }

    /** Expects a backup of the cluster {@code name}, to restore it under another name. */
    public RestoreOptions withSourceCluster(String name) {
        return new RestoreOptions(
                RaftNodeBuilder.requireClusterName(name),
                token,
                skippedIndexes,
                skippedTerms,
                skippedGroups);
    }

    /**
     * Makes the new cluster's id depend on {@code token}, such as today's date. Restoring one file
     * twice with the same members and options gives the same id; another token keeps out the
     * directories of the earlier attempt.
     */
    public RestoreOptions withToken(String token) {
        return new RestoreOptions(
                sourceCluster,
                Arguments.requireNonNull("token", token),
                skippedIndexes,
                skippedTerms,
                skippedGroups);
    }

    /**
     * Continues the log {@code count} indexes after the backup's, up to 2<sup>48</sup>. If clients
     * remember indexes, as fencing tokens for example, skip more than the old cluster can have used
     * since the backup.
     */
    public RestoreOptions withSkippedIndexes(long count) {
        return new RestoreOptions(
                sourceCluster,
                token,
                Arguments.requireRange("skippedIndexes", count, 0, SKIPPED_INDEXES_MAX),
                skippedTerms,
                skippedGroups);
    }

    /** Like {@link #withSkippedIndexes}, for terms, and up to 2<sup>32</sup>. */
    public RestoreOptions withSkippedTerms(long count) {
        return new RestoreOptions(
                sourceCluster,
                token,
                skippedIndexes,
                Arguments.requireRange("skippedTerms", count, 0, SKIPPED_TERMS_MAX),
                skippedGroups);
    }

    /**
     * Makes {@link RaftHost#restore} leave out these groups, which the backup may then lack. It
     * changes no cluster id, and means nothing to the restore of one group.
     */
    public RestoreOptions withSkippedGroups(Set<Long> groups) {
        Set<Long> copy = Set.copyOf(Arguments.requireNonNull("groups", groups));
        copy.forEach(
                group -> Arguments.requireRange("each skipped group", group, 0, Long.MAX_VALUE));
        return new RestoreOptions(sourceCluster, token, skippedIndexes, skippedTerms, copy);
    }

    RestoreSettings settings() {
        return new RestoreSettings(
                sourceCluster, token, skippedIndexes, skippedTerms, skippedGroups);
    }
}
