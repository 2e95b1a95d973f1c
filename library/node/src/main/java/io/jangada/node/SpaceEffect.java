package io.jangada.node;

/**
 * What a command does to the size of the state, which decides whether a member with a full disk
 * takes it. Such a member has the rest of one log segment left for commands that do not grow.
 */
public enum SpaceEffect {
    /** The command may grow the state. A full disk rejects it with {@link Reason#NO_SPACE}. */
    GROWS,

    /**
     * The command does not grow the state, but frees nothing by itself, like a deletion that keeps
     * history. It leaves the last quarter of the segment to the commands that free space.
     */
    NEUTRAL,

    /** The command frees space. The member takes it as long as its log has any room. */
    FREES
}
