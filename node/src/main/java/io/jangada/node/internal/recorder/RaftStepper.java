package io.jangada.node.internal.recorder;

import io.jangada.raft.Input;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;

import java.util.List;

/** Steps the Raft core on behalf of the driver, and may record each step. */
@FunctionalInterface
public interface RaftStepper {
    /** Records nothing. */
    RaftStepper OFF = Raft::step;

    /** Returns and throws exactly what {@link Raft#step} does. */
    List<Output> step(Raft raft, Input input);

    /** The core is about to change in a way that {@link #step} does not see. */
    default void interrupt() {}
}
