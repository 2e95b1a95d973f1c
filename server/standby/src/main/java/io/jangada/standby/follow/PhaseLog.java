package io.jangada.standby.follow;

import io.jangada.standby.state.Fence;
import io.jangada.standby.state.StandbyState;
import io.jangada.standby.state.StandbyState.Phase;

import java.lang.System.Logger.Level;

/** Logs each change of a cluster's role, on every member. */
final class PhaseLog {
    private static final System.Logger LOG = System.getLogger(SourceFollower.class.getName());

    private final boolean hasFollowFlag;
    private Phase phase = Phase.NONE;
    private Fence fence = Fence.NONE;
    private boolean wasSourceLost;

    PhaseLog(boolean hasFollowFlag) {
        this.hasFollowFlag = hasFollowFlag;
    }

    void log(StandbyState state, boolean isSourceLost) {
        if (state.phase() != phase) {
            logPhase(state);
        } else if (fence.isRaised() && !state.fence().isRaised()) {
            LOG.log(Level.INFO, "this cluster is no longer fenced, and takes writes again");
        }
        if (state.fence().isRaised() && !state.fence().equals(fence)) {
            LOG.log(
                    Level.WARNING,
                    "this cluster is fenced, and refuses its clients, because %s takes over"
                            .formatted(state.fence().successor()));
        }
        if (isSourceLost != wasSourceLost && state.phase() == Phase.FOLLOWING) {
            LOG.log(
                    isSourceLost ? Level.WARNING : Level.INFO,
                    isSourceLost ? SourceFollower.SOURCE_LOST : "this standby is current again");
        }
        wasSourceLost = isSourceLost;
        phase = state.phase();
        fence = state.fence();
    }

    private void logPhase(StandbyState state) {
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
