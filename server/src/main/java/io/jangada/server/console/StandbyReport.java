package io.jangada.server.console;

import io.jangada.standby.follow.StandbyStatus;

import org.jspecify.annotations.Nullable;

/**
 * What a member says about its standby; see {@link StandbyStatus}.
 *
 * @param source null for a user other than root, like {@code problem}
 */
public record StandbyReport(
        String state,
        @Nullable String source,
        long revision,
        long sourceRevision,
        long lagMillis,
        @Nullable String problem) {
    /** Returns null for a cluster that has never been a standby. */
    static @Nullable StandbyReport of(StandbyStatus status) {
        return status.state() == StandbyStatus.State.NONE
                ? null
                : new StandbyReport(
                        status.state().word(),
                        status.source(),
                        status.revision(),
                        status.sourceRevision(),
                        status.lagMillis(),
                        status.problem().isEmpty() ? null : status.problem());
    }

    StandbyReport redacted() {
        return new StandbyReport(state, null, revision, sourceRevision, lagMillis, null);
    }
}
