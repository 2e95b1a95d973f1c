package io.jangada.simtools.standby;

import io.jangada.kv.Result;
import io.jangada.node.DurableStateMachine;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.sim.internal.cluster.MachineStorage;
import io.jangada.simtools.load.EngineDatabase;
import io.jangada.simtools.load.EngineStorage;

/**
 * An engine whose snapshots for followers are always its files, which carry the standby's record.
 */
public record StandbyStorage(EngineStorage engine) implements MachineStorage<Result> {
    /** Its highest draw makes nothing happen. */
    private static final Choice NO_LOGICAL_SNAPSHOTS = () -> -1L;

    @Override
    public DurableStateMachine<Result> newMachine() {
        EngineDatabase drawn = (EngineDatabase) engine.newMachine();
        return new EngineDatabase(drawn.database(), drawn.checker(), NO_LOGICAL_SNAPSHOTS);
    }

    @Override
    public void onStarted(HostProcess<Result> process) {
        engine.onStarted(process);
    }

    @Override
    public void completeFlushes() {
        engine.completeFlushes();
    }

    @Override
    public void crash(boolean powerCut) {
        engine.crash(powerCut);
    }

    @Override
    public void discard() {
        engine.discard();
    }
}
