package io.jangada.sim.explore.search;

import io.jangada.sim.explore.model.ModelBounds;

/** The kinds of move: the events that can happen in the model. */
public enum MoveKind {
    /** A message arrives. */
    DELIVER,
    /** A message arrives and also stays in flight. */
    DUPLICATE,
    /** A message is lost with its connection; its sender, a leader, will be notified. */
    DROP,
    /** A leader is notified that its messages to a server may have been lost. */
    LOST,
    /** An election timeout expires. */
    ELAPSE,
    /** A server learns of a higher term. */
    HEARSAY,
    /** A heartbeat is due. */
    HEARTBEAT,
    /** A leader steps down because it has not heard from a quorum. */
    STEP_DOWN,
    /** A server has been without a leader for long enough to vote for another. */
    SILENCE,
    /** A client proposes to a leader. */
    PROPOSE,
    /** The oldest pending hard state becomes durable. */
    SAVE,
    /** The oldest pending append becomes durable. */
    FORCE,
    /** A power cut loses any suffix of the pending writes, and the server restarts. */
    CRASH;

    /** Returns whether a complete exploration must make this kind of move. */
    boolean isExpected(ModelBounds bounds, Reductions reductions) {
        boolean alone = bounds.servers() == 1;
        return switch (this) {
            case ELAPSE, SAVE, FORCE -> true;
            case DELIVER -> !alone;
            case STEP_DOWN -> !alone && bounds.terms() > 1;
            case DUPLICATE -> !alone && bounds.duplicates() > 0;
            case DROP -> !alone && bounds.drops() > 0;
            case LOST -> !alone && bounds.drops() + bounds.crashes() > 0;
            case HEARSAY -> !alone && reductions.hearsay() && bounds.terms() > 1;
            case HEARTBEAT -> !alone && bounds.heartbeats() > 0;
            case SILENCE -> !alone && !reductions.silence();
            case PROPOSE -> bounds.entries() > 0;
            case CRASH -> bounds.crashes() > 0;
        };
    }
}
