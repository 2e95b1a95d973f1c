package io.jangada.sim.world;

/**
 * A workload on the product's database, which {@link Profile#SHIPPED} runs as a server does.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public interface StoreWorkload<R> extends Workload<R> {
    /** Returns a host's storage engine, whose database replaces {@link #machine}. */
    MachineStorage<R> onEngine(MachineStorage.Host host);

    /** Called before the run if clients may write in sessions. */
    default void enableSessions() {}
}
