package io.jangada.playground.cluster;

/**
 * Something that the user or a scene does to the cluster. It happens after everything else at its
 * microsecond. An action that is impossible then has no effect, apart from a line in the event log.
 *
 * @param target a server's number, unless the type says otherwise
 * @param millis used only by {@link Type#FIX_TIMEOUT}
 */
public record Action(long at, Type type, long target, int millis) {
    /** Creates an action of a type that has only a target. */
    public Action(long at, Type type, long target) {
        this(at, type, target, 0);
    }

    /** The kinds of action. A set of servers is a number in which bit n - 1 stands for server n. */
    public enum Type {
        /** Ends the process. The operating system keeps its unsynced writes. */
        STOP,
        /** Ends the process and loses its unsynced writes. */
        POWER_OFF,
        RESTART,
        TIME_OUT,
        WRITE,
        READ,
        SNAPSHOT,
        TOGGLE_SLOW_DISK,
        /** Asks the leader to hand over to the target. */
        TRANSFER,
        /** Drops the message whose id is the target. */
        DROP,
        /** Cuts every link between a set of servers and the others. */
        PARTITION,
        /** Restores every link of a set of servers. */
        RECONNECT,
        /** Adds the target as a learner, or a new server if the target is 0. */
        ADD_LEARNER,
        PROMOTE,
        REMOVE,
        /** Makes a set of members the voters, and the other members learners. */
        SET_VOTERS,
        /** For scenes: every election timeout that the target draws from now on has this length. */
        FIX_TIMEOUT,
        /** For scenes: timeouts and latencies are random from now on. */
        END_SCRIPT
    }
}
