package io.jangada.sim.internal.extension;

import io.jangada.node.Frame;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Input;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.DurabilityCheck;
import io.jangada.sim.internal.cluster.DurableHost;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.world.MachineStorage;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/** Gives each host a durable state machine, and feeds its {@link DurabilityCheck}. */
public final class DurableMachines<R> implements Extension {
    private final List<DurableHost<R>> hosts = new ArrayList<>();

    public DurableMachines(
            SimWorld<R> world, Function<MachineStorage.Host, MachineStorage<R>> storage) {
        TreeMap<Long, Long> states = new TreeMap<>();
        for (SimHost<R> host : world.hosts()) {
            Choice own = world.choice("machine storage", host.number);
            DurabilityCheck check = new DurabilityCheck(world, host, states);
            host.durable = new DurableHost<>(world, host, own, check, storage);
            hosts.add(host.durable);
        }
    }

    @Override
    public void begin() {
        hosts.forEach(DurableHost::scheduleFlush);
    }

    @Override
    public void onRecovered(SimHost<?> host, Opening.Recovered recovered) {
        check(host).onRecovered(recovered);
    }

    @Override
    public void onStep(
            SimHost<?> host, Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
        check(host).onStep(raft, input, outputs);
    }

    @Override
    public boolean onArrival(SimHost<?> from, SimHost<?> to, Frame frame) {
        check(to).onReceive(frame);
        return true;
    }

    /**
     * A member that has lost its machine's state may not vote, so it needs a majority of others.
     */
    @Override
    public boolean needsAllHosts() {
        return hosts.stream()
                .anyMatch(each -> each.check().isRebuilding() || each.discardsOwnState());
    }

    private DurabilityCheck check(SimHost<?> host) {
        return hosts.get(host.number).check();
    }
}
