package io.jangada.embedded;

import io.jangada.embedded.internal.admin.RestoreSettings;

import java.nio.file.Path;
import java.util.Set;

/**
 * The options of {@link RaftNodeBuilder#restore(Path, RestoreOptions)}. Use the same ones on every
 * member. Instances are immutable.
 */
public final class RestoreOptions {
    /** From a cluster with the same name, and without a token. */
    public static final RestoreOptions DEFAULT = new RestoreOptions(RestoreSettings.DEFAULT);

    final RestoreSettings settings;

    private RestoreOptions(RestoreSettings settings) {
        this.settings = settings;
    }

    /** Expects a backup of the cluster {@code name}, to restore it under another name. */
    public RestoreOptions withSourceCluster(String name) {
        return new RestoreOptions(settings.withSourceCluster(name));
    }

    /**
     * Makes the new cluster's id depend on {@code token}, such as today's date. Restoring one file
     * twice with the same members and options gives the same id; another token keeps out the
     * directories of the earlier attempt.
     */
    public RestoreOptions withToken(String token) {
        return new RestoreOptions(settings.withToken(token));
    }

    /**
     * Skips at least {@code count} more indexes, up to 2<sup>48</sup>. A restore already skips the
     * lost ones by the wall clock, so this serves only if that clock has been ahead before.
     */
    public RestoreOptions withSkippedIndexes(long count) {
        return new RestoreOptions(settings.withSkippedIndexes(count));
    }

    /** Like {@link #withSkippedIndexes}, for terms, and up to 2<sup>32</sup>. */
    public RestoreOptions withSkippedTerms(long count) {
        return new RestoreOptions(settings.withSkippedTerms(count));
    }

    /**
     * Makes {@link RaftHost#restore} leave out these groups, which the backup may then lack. It
     * changes no cluster id, and means nothing to the restore of one group.
     */
    public RestoreOptions withSkippedGroups(Set<Long> groups) {
        return new RestoreOptions(settings.withSkippedGroups(groups));
    }
}
