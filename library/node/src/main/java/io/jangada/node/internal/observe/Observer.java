package io.jangada.node.internal.observe;

import io.jangada.node.storage.Payload;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;

import java.util.List;

/**
 * Observes every step of a member's Raft core, before the step's outputs are executed. It is called
 * on the Raft thread, and must neither block nor modify the core.
 */
@FunctionalInterface
public interface Observer {
    /** An observer that does nothing. */
    Observer NONE = (raft, input, payloads, outputs) -> {};

    /**
     * Called before a step. If the step throws, {@link #stepped} is not called for it.
     *
     * @param raft the core in its state before the step
     */
    default void stepping(Raft raft, Input input) {}

    /**
     * Called after a step.
     *
     * @param raft the core in its state after the step
     * @param payloads the bytes that came with {@code input}
     * @param outputs the step's outputs, in order
     */
    void stepped(Raft raft, Input input, List<Payload> payloads, List<Output> outputs);

    /** Like {@link #stepped}, for a step of {@link Raft#repair}. */
    default void repaired(Raft raft, RepairInput input, List<Output> outputs) {}

    /** Like {@link #stepped}, for a step of {@link Raft#restoreCommitIndex}. */
    default void commitIndexRestored(Raft raft, List<Output> outputs) {}
}
