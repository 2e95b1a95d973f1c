package io.jangada.simtools.hosts;

import static io.jangada.simtools.backup.BackupViolation.require;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.simtools.backup.BackupRun;
import io.jangada.transport.Address;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The machines, network and time of one seed. A failed check throws. */
final class HostWorld {
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    private static final int MACHINES = 6;
    private static final int FIRST_PORT = 7001;

    /** Above the timeouts within a move. */
    private static final Duration CALL_TIME_MAX = Duration.ofMinutes(6);

    private static final Duration TICK = Duration.ofMillis(250);

    final EventQueue events = new EventQueue();
    final Choice choice;
    final SimNetwork network;
    final List<SimMachine> machines = new ArrayList<>();
    final GroupOracle oracle = new GroupOracle(this);
    final boolean takesFrequentSnapshots;

    /** Whether clients propose while the time passes. Without them the groups go quiet. */
    boolean hasClients;

    private final BackupRun run;
    private @Nullable RuntimeException uncaught;

    HostWorld(BackupRun run) {
        this.run = run;
        this.choice = KeyedRandom.of(run.seed(), "hosts", 0);
        this.network = new SimNetwork(this, KeyedRandom.of(run.seed(), "links", 0));
        this.takesFrequentSnapshots = choice.happens(0.5);
        for (int i = 0; i < MACHINES; i++) {
            machines.add(new SimMachine(this, "127.0.0.1:" + (FIRST_PORT + i)));
        }
    }

    SimMachine machineAt(Address address) {
        return machines.get(address.socket().getPort() - FIRST_PORT);
    }

    <T> T pick(List<T> items) {
        return items.get(choice.below(items.size()));
    }

    List<SimMachine> machinesWhere(Predicate<SimMachine> condition) {
        return machines.stream().filter(condition).toList();
    }

    void run(Duration time) {
        runUntil(() -> false, time);
    }

    /** Returns whether {@code done} held at a tick within the time. */
    boolean runUntil(BooleanSupplier done, Duration time) {
        for (long ticks = time.dividedBy(TICK); ticks > 0 && !done.getAsBoolean(); ticks--) {
            tick(() -> false);
        }
        return done.getAsBoolean();
    }

    private void tick(BooleanSupplier early) {
        events.runUntil(early, TICK.toNanos());
        if (uncaught != null) {
            throw uncaught;
        }
        oracle.observe();
        if (hasClients) {
            oracle.proposeAnywhere();
        }
    }

    /** GL1. Returns why the call has failed, or null. */
    @Nullable String await(SimMachine caller, CompletableFuture<?> call) {
        BooleanSupplier ended = () -> call.isDone() || !caller.isUp();
        long startNanos = events.now();
        while (!ended.getAsBoolean()) {
            require(
                    events.now() - startNanos < CALL_TIME_MAX.toNanos(),
                    "GL1",
                    "a call at " + caller + " does not end");
            tick(ended);
        }
        if (!call.isDone()) {
            return "the caller has crashed";
        }
        return call.isCompletedExceptionally()
                ? String.valueOf(call.exceptionNow().getMessage())
                : null;
    }

    void onUncaught(RuntimeException thrown) {
        if (uncaught == null) {
            uncaught = thrown;
        }
    }

    void trace(String event) {
        run.trace()
                .accept(
                        "%,10d ms  %s"
                                .formatted(TimeUnit.NANOSECONDS.toMillis(events.now()), event));
    }

    void count(String event) {
        trace(event);
        run.tally().count(event);
    }
}
