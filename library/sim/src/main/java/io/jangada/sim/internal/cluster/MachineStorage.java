package io.jangada.sim.internal.cluster;

import io.jangada.node.DurableStateMachine;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.DurableCase;

/**
 * What one host's {@link DurableStateMachine} keeps on disk. It outlives the host's processes.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public interface MachineStorage<R> {
    /** What the simulator provides to a storage. */
    interface Host {
        /** Returns the storage's own random stream. */
        Choice choice();

        /** Now and then ends the process here, by throwing an {@link Error}, and counts that. */
        void crashPoint(DurableCase reached);

        /** Like {@link #crashPoint(DurableCase)}, for a point that no run is required to reach. */
        void crashPoint(String label);

        /** Says that a restore has begun, after which a crash may leave an empty state. */
        void onStateDropped();

        /** Whether the store has unreadable data now. */
        boolean isDamaged();

        /** Draws how many of the unflushed writes survive a crash; often none or all. */
        default int drawSurviving(int unflushed) {
            return switch (choice().below(3)) {
                case 0 -> 0;
                case 1 -> unflushed;
                default -> choice().below(unflushed + 1);
            };
        }
    }

    /** Returns the state machine of a new process, which is not opened yet. */
    DurableStateMachine<R> newMachine();

    /** Called when the member has started on the last {@link #newMachine}, before it runs. */
    default void onStarted(HostProcess<R> process) {}

    /**
     * Whether the workload may call {@link HostProcess#restartWithoutState}. The simulator then
     * discards no state itself, and keeps no host down in the healing phase.
     */
    default boolean discardsOwnState() {
        return false;
    }

    /** Completes the flushes that were requested, and may flush more. */
    void completeFlushes();

    /** Ends the process, if one runs. Any suffix of what is not durable may be lost. */
    void crash(boolean powerCut);

    /** Discards the whole state while no process runs, as when a corrupt engine is set aside. */
    void discard();
}
