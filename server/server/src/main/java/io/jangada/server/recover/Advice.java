package io.jangada.server.recover;

import org.jspecify.annotations.Nullable;

/**
 * The way back to a serving cluster that loses least.
 *
 * @param source the copy that the cluster would continue from; null if none is chosen
 * @param reason one or more sentences for the operator
 */
public record Advice(Way way, @Nullable Copy source, String reason) {

    /** What the operator does. */
    public enum Way {
        NOTHING,
        WAIT,
        /** A member must stop before its log can be compared, or its cluster be replaced. */
        STOP,
        /** A directory was restored, forced or repaired, and has not served since. */
        FINISH,
        REPAIR,
        FORCE,
        RESTORE,
        /** The copies do not show a way, or show several. */
        UNDECIDED;

        public boolean changesData() {
            return this == REPAIR || this == FORCE || this == RESTORE;
        }
    }
}
