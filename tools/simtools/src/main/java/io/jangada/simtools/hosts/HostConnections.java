package io.jangada.simtools.hosts;

import io.jangada.sim.internal.cluster.SimNetwork;
import io.jangada.transport.Address;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls between hosts, on the simulator's network. A call to a dead process closes at once, and
 * a silent one after an election timeout.
 */
final class HostConnections {
    private static final long LATENCY_NANOS_MAX = 2_000_000;

    /** A call between two processes. */
    interface Call {
        SimProcess caller();

        SimProcess called();

        /** Delivers nothing from now on, and tells both ends after the delay. */
        void sever(long delayNanos);
    }

    private final HostWorld world;
    private final SimNetwork network;
    private final Set<Call> calls = new LinkedHashSet<>();

    HostConnections(HostWorld world, int machines) {
        this.world = world;
        this.network =
                new SimNetwork(
                        world.run, machines, LATENCY_NANOS_MAX / 10, LATENCY_NANOS_MAX, true);
    }

    /** Returns the process at an address, if {@code from} can reach it. */
    @Nullable SimProcess reach(SimProcess from, Address address) {
        SimProcess to = world.machineAt(address).process();
        return to != null && connects(from, to) ? to : null;
    }

    private boolean connects(SimProcess from, SimProcess to) {
        return isOnline(from)
                && isOnline(to)
                && network.isOpen(from.machine.number, to.machine.number);
    }

    private static boolean isOnline(SimProcess process) {
        return isListening(process) && !process.isPaused();
    }

    private static boolean isListening(SimProcess process) {
        return process.isAlive() && process.sockets.isOpen();
    }

    void add(Call call) {
        calls.add(call);
    }

    /** Returns false if the call was severed. */
    boolean remove(Call call) {
        return calls.remove(call);
    }

    /** Call it when a process has died, paused or lost its network. */
    void onChanged() {
        network.partition((from, to) ->
                world.machines.get(from).isIsolated || world.machines.get(to).isIsolated);
        for (Call call : List.copyOf(calls)) {
            if (!connects(call.caller(), call.called())) {
                calls.remove(call);
                boolean isReset = !isListening(call.caller()) || !isListening(call.called());
                call.sever(isReset ? LATENCY_NANOS_MAX : HostWorld.ELECTION_TIMEOUT.toNanos());
            }
        }
    }

    /** Runs {@code arrival} on the Raft thread of {@code to}. */
    void send(SimProcess from, SimProcess to, Runnable arrival) {
        network.sendOnStream(
                from.machine.number, to.machine.number, () -> to.raftLoop.execute(arrival));
    }
}
