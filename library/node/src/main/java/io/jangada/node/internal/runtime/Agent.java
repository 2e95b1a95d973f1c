package io.jangada.node.internal.runtime;

/**
 * A passive component of a member that works only when {@link #doWork} is called. In production an
 * agent has its own thread or shares an event loop; the simulator runs the agents in an order of
 * its choice.
 */
@FunctionalInterface
public interface Agent {
    /**
     * Runs one work cycle, called a turn: does a bounded amount of work without waiting for more to
     * arrive.
     *
     * @return false if there was no work
     */
    boolean doWork();

    /**
     * Returns the maximum idle time after a turn without work, in nanoseconds.
     *
     * @param usual the default idle time, which the result must not exceed
     */
    default long patience(long usual) {
        return usual;
    }
}
