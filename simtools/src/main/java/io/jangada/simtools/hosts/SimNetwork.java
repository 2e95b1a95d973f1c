package io.jangada.simtools.hosts;

import io.jangada.sim.chance.Choice;
import io.jangada.transport.Address;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A model of the links between hosts. Each direction delivers in order. A link to a dead process
 * closes at once, and a silent one after an election timeout.
 */
final class SimNetwork {
    private static final long LATENCY_NANOS_MAX = 2_000_000;

    /** A call between two processes. */
    interface Call {
        SimProcess caller();

        SimProcess called();

        /** Delivers nothing from now on, and tells both ends after the delay. */
        void sever(long delayNanos);
    }

    private final HostWorld world;
    private final Choice choice;
    private final Set<Call> calls = new LinkedHashSet<>();
    private final Map<String, Long> lastArrivals = new HashMap<>();

    SimNetwork(HostWorld world, Choice choice) {
        this.world = world;
        this.choice = choice;
    }

    /** Returns the process at an address, if {@code from} can reach it. */
    @Nullable SimProcess reach(SimProcess from, Address address) {
        SimProcess to = world.machineAt(address).process();
        return to != null && connects(from, to) ? to : null;
    }

    private static boolean connects(SimProcess from, SimProcess to) {
        return isOnline(from) && isOnline(to);
    }

    private static boolean isOnline(SimProcess process) {
        return isListening(process) && !process.isPaused() && !process.machine.isIsolated;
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
        long now = world.events.now();
        long at =
                lastArrivals.merge(
                        from.machine.address + to.machine.address,
                        now + choice.between(LATENCY_NANOS_MAX / 10, LATENCY_NANOS_MAX),
                        Math::max);
        to.raftLoop.after(at - now, arrival);
    }
}
