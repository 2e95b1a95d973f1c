package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/** Follows an operation of a {@link RaftHost} that covers many groups. */
@FunctionalInterface
public interface GroupProgress {
    /** Ignores the progress. */
    GroupProgress NONE = (group, failure, done, total) -> {};

    /**
     * Called once for each group, one call at a time, on the host's {@linkplain
     * RaftHostBuilder#executor executor}. The operation's future completes after the last call.
     *
     * @param failure null if the operation has succeeded for this group
     * @param done the number of groups so far, from 1 to {@code total}
     */
    void onGroupDone(long group, @Nullable RaftException failure, int done, int total);
}
