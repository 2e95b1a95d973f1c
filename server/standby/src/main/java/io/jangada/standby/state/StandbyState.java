package io.jangada.standby.state;

import org.jspecify.annotations.Nullable;

/**
 * All that a standby replicates besides its store and the pieces of a transfer. Its components and
 * theirs are a stored {@linkplain RecordCodec format}.
 *
 * @param token the fencing token of the session that may change the store
 * @param source the leader's {@code --follow} when the standby last went by that flag
 * @param hasCopy whether the store holds the source's data yet
 * @param stopReason empty unless the standby has stopped following
 */
public record StandbyState(
        Phase phase,
        long token,
        String source,
        boolean hasCopy,
        SourceMark mark,
        AuthStamp auth,
        Transfer transfer,
        String stopReason,
        Promotion promotion,
        Route route,
        Attempt attempt,
        Fence fence) {
    /** The state of a cluster that has never been a standby. */
    public static final StandbyState NONE =
            new StandbyState(
                    Phase.NONE,
                    0,
                    "",
                    false,
                    SourceMark.NONE,
                    AuthStamp.NONE,
                    Transfer.NONE,
                    "",
                    Promotion.NONE,
                    Route.NONE,
                    Attempt.NONE,
                    Fence.NONE);

    /** A component that {@link #with} replaces. */
    sealed interface Part
            permits SourceMark, AuthStamp, Transfer, Promotion, Route, Attempt, Fence {}

    /** The position of a constant is stored. */
    public enum Phase {
        NONE,
        FOLLOWING,
        STOPPED,
        PROMOTED
    }

    /**
     * The pieces that have arrived of a copy, or of revisions that exceed one command.
     *
     * @param id the log index of the first piece
     */
    public record Transfer(long id, int pieces, boolean isCopy) implements Part {
        public static final Transfer NONE = new Transfer(0, 0, false);
    }

    /** Whether only the source may change the store. */
    public boolean isStandby() {
        return phase == Phase.FOLLOWING || phase == Phase.STOPPED;
    }

    /** Whether no client may change the store. */
    public boolean isReadOnly() {
        return isStandby() || fence.isRaised();
    }

    /** Whether a standby has a store to take over with: a copy, or what it had before a rejoin. */
    public boolean hasData() {
        return hasCopy || !route.assigned().isEmpty();
    }

    /** The endpoints of the current or last source. */
    public String sourceName() {
        return route.assigned().isEmpty() ? source : route.assigned();
    }

    /** Whether a command of cluster version 4 has left something that 0.7.0 could not read. */
    boolean needsVersion4() {
        return promotion.timeMillis() != 0
                || !route.equals(Route.NONE)
                || !attempt.equals(Attempt.NONE)
                || fence.isRaised();
    }

    StandbyState claimed(long newToken, String newSource) {
        Phase next = phase == Phase.NONE ? Phase.FOLLOWING : phase;
        return with(next, newToken, newSource, hasCopy, stopReason, null);
    }

    /** Keeps nothing of the previous source, but for the counter of the fences. */
    StandbyState assigned(long newToken, Route newRoute, SourceMark newMark, boolean keepsStore) {
        return NONE.with(Phase.FOLLOWING, newToken, source, keepsStore, "", newMark)
                .with(newRoute)
                .with(attempt.givenUp());
    }

    /** Replaces the component that has the type of {@code part}. */
    StandbyState with(Part part) {
        return with(phase, token, source, hasCopy, stopReason, part);
    }

    StandbyState withCopy() {
        return with(phase, token, source, true, stopReason, null);
    }

    StandbyState stopped(String reason) {
        return with(Phase.STOPPED, token, source, hasCopy, reason, null);
    }

    StandbyState promoted(Promotion how) {
        return with(Phase.PROMOTED, token, source, hasCopy, stopReason, how).with(Fence.NONE);
    }

    private StandbyState with(
            Phase phase,
            long token,
            String source,
            boolean hasCopy,
            String stopReason,
            @Nullable Part part) {
        return new StandbyState(
                phase,
                token,
                source,
                hasCopy,
                part instanceof SourceMark next ? next : mark,
                part instanceof AuthStamp next ? next : auth,
                part instanceof Transfer next ? next : transfer,
                stopReason,
                part instanceof Promotion next ? next : promotion,
                part instanceof Route next ? next : route,
                part instanceof Attempt next ? next : attempt,
                part instanceof Fence next ? next : fence);
    }
}
