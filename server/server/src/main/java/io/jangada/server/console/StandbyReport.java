package io.jangada.server.console;

import io.jangada.server.etcd.state.StandbyGate;
import io.jangada.standby.follow.StandbyStatus;

import org.jspecify.annotations.Nullable;

/**
 * What a member says about its standby; see {@link StandbyStatus}.
 *
 * @param source null for a user other than root, like {@code problem}; the successor of a fenced
 *     cluster
 * @param refusesReads whether the member serves no reads, because it has no copy yet or is fenced
 * @param hasProblem whether there is a problem, also if the user may not see it
 */
public record StandbyReport(
        String state,
        @Nullable String source,
        long revision,
        long sourceRevision,
        long lagMillis,
        boolean refusesReads,
        boolean hasProblem,
        @Nullable String problem) {
    /** Returns null for a cluster that has never been a standby. */
    static @Nullable StandbyReport of(StandbyGate gate) {
        StandbyStatus status = gate.follower().status();
        return status.state() == StandbyStatus.State.NONE
                ? null
                : new StandbyReport(
                        status.state().word(),
                        status.source(),
                        status.revision(),
                        status.sourceRevision(),
                        status.lagMillis(),
                        gate.missingCopy() != null,
                        !status.problem().isEmpty(),
                        status.problem().isEmpty() ? null : status.problem());
    }

    StandbyReport redacted() {
        return new StandbyReport(
                state,
                null,
                revision,
                sourceRevision,
                lagMillis,
                refusesReads,
                problem != null,
                null);
    }
}
