package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine.Position;

import java.io.Serial;

/** A durable state machine holds entries that are not those of this cluster's log. */
public final class MachineMismatchException extends IllegalStateException {
    @Serial private static final long serialVersionUID = 1;

    /**
     * @param evidence what contradicts {@code stored}
     */
    public MachineMismatchException(Position stored, String evidence) {
        super(
                "the state machine has stored the entries up to index %d of term %d, but %s. Its data belongs to another cluster, or the log has lost entries. It may be the last copy of those entries, so keep it. To continue from it, force a new cluster on this member; to continue without it, move it away, and another member sends its own"
                        .formatted(stored.index(), stored.term(), evidence));
    }
}
