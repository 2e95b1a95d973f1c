package io.jangada.sim.internal.cluster;

import io.jangada.node.Member;
import io.jangada.node.Observer;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Input;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;
import io.jangada.raft.RepairInput;
import io.jangada.sim.world.Witness;
import io.jangada.sim.world.World;

import java.util.List;

/**
 * An observer of a member's core that also forwards each step to the run's {@link Witness}, and
 * each step of a repair to the {@link World}.
 */
final class WitnessObserver<R> implements Observer {
    private final SimWorld<R> world;
    private final SimHost<R> host;
    private final Observer observer;

    private WitnessObserver(SimWorld<R> world, SimHost<R> host, Observer observer) {
        this.world = world;
        this.host = host;
        this.observer = observer;
    }

    static <R> Member.Instruments instruments(SimWorld<R> world, SimHost<R> host) {
        Member.Instruments given = world.instruments(host);
        return new Member.Instruments(
                given.probes(), new WitnessObserver<>(world, host, given.observer()));
    }

    @Override
    public void stepping(Raft raft, Input input) {
        world.witness().stepping(host.id, world.eventQueue().now(), raft, input);
    }

    @Override
    public void stepped(Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
        world.witness().stepped(host.id, raft, input, outputs);
        observer.stepped(raft, input, payloads, outputs);
        world.witness().checked(world.oracle());
    }

    @Override
    public void repaired(Raft raft, RepairInput input, List<Output> outputs) {
        world.repaired(host, raft, input, outputs);
    }

    @Override
    public void commitIndexRestored(Raft raft, List<Output> outputs) {
        world.trace(host.id, "restores its commit index:", outputs);
        world.oracle().commitIndexRestored(host.id, raft.status(), outputs);
    }
}
