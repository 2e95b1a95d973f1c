package io.jangada.standby.follow;

import io.jangada.standby.state.StandbyState;

import java.lang.System.Logger.Level;

/** Logs each change of a cluster's role, on every member. */
final class PhaseLog {
    private static final System.Logger LOG = System.getLogger(SourceFollower.class.getName());

    private PhaseLog() {}

    static void log(StandbyState before, StandbyState state, boolean hasFollowFlag) {
        if (state.phase() != before.phase()) {
            logPhase(state, hasFollowFlag);
        } else if (before.fence().isRaised() && !state.fence().isRaised()) {
            LOG.log(Level.INFO, "this cluster is no longer fenced, and takes writes again");
        }
        if (state.fence().isRaised() && !state.fence().equals(before.fence())) {
            LOG.log(
                    Level.WARNING,
                    "this cluster is fenced, and refuses its clients, because %s takes over"
                            .formatted(state.fence().successor()));
        }
    }

    private static void logPhase(StandbyState state, boolean hasFollowFlag) {
        switch (state.phase()) {
            case NONE -> {}
            case FOLLOWING ->
                    LOG.log(Level.INFO, "this cluster became a standby of " + state.sourceName());
            case STOPPED ->
                    LOG.log(
                            Level.ERROR,
                            "the standby has stopped following, and keeps its data: "
                                    + state.stopReason());
            case PROMOTED ->
                    LOG.log(
                            Level.INFO,
                            "this cluster was a standby of %s up to revision %d, and has been promoted%s"
                                    .formatted(
                                            state.sourceName(),
                                            state.promotion().lastRevision(),
                                            hasFollowFlag ? "; remove --follow" : ""));
        }
    }
}
