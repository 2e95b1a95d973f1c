package io.jangada.node.internal.runtime;

/**
 * An agent: a passive component of a member that works only when {@link #turn} is called. In
 * production a part has its own thread or shares an event loop; the simulator runs the parts in an
 * order of its choice.
 */
@FunctionalInterface
public interface Part {
    /**
     * Runs one work cycle, called a turn: does a bounded amount of work without waiting for more to
     * arrive.
     *
     * @return false if there was no work
     */
    boolean turn();

    /**
     * Returns the maximum idle time after a turn without work, in nanoseconds.
     *
     * @param usual the default idle time, which the result must not exceed
     */
    default long patience(long usual) {
        return usual;
    }
}
