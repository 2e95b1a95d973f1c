package io.jangada.sim.world;

import io.jangada.node.Member;
import io.jangada.raft.ServerId;

import java.util.List;

/**
 * One process of a host, for product code that runs on a thread of its own beside the member.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public interface HostProcess<R> {
    ServerId id();

    Member<R> member();

    /** Reads the host's own clock, which may drift and jump. */
    long clockNanos();

    /** Runs {@code work} later, but not during a pause, and not after the process has ended. */
    void after(long nanos, Runnable work);

    /** The names of the files in the member's directory. */
    List<String> files();

    /** Ends this process and discards the machine's state. The next one keeps the log and vote. */
    void restartWithoutState();

    /** Writes a line to the run's trace. */
    void trace(Object event);
}
