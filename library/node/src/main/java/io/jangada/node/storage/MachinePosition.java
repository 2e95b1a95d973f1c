package io.jangada.node.storage;

/**
 * The last log entry that a state machine has stored by itself, as recovery sees it. {@code
 * DurableStateMachine.Position} implements this interface.
 */
public interface MachinePosition {
    /** The entry's log index; 0 for the initial state. */
    long index();

    /** The entry's term; 0 for the initial state. */
    long term();
}
