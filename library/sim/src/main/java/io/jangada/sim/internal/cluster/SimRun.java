package io.jangada.sim.internal.cluster;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.world.Coverage;
import io.jangada.sim.world.World;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What every simulation of a seed runs on: the scheduler with its clock, the random streams, the
 * trace, the coverage and the first violation. {@link SimWorld} adds a Raft cluster to it.
 */
public sealed class SimRun permits SimWorld {
    /** An operator who acts, and lets the time pass with {@link #runUntil}. */
    public interface Script {
        void play() throws IOException;
    }

    private final long seed;
    final Coverage coverage = new Coverage();
    EventScheduler eventQueue = new EventScheduler();
    public @Nullable Consumer<String> traceSink;
    private @Nullable Violation violation;

    public SimRun(long seed) {
        this.seed = seed;
    }

    /** Returns the seed's random stream of this name, from its start. */
    public final Choice choice(String stream) {
        return choice(stream, 0);
    }

    public final Choice choice(String stream, long number) {
        return KeyedRandom.of(seed, stream, number);
    }

    /** Returns the virtual time, in nanoseconds since the start of the run. */
    public final long now() {
        return eventQueue.now();
    }

    public final void at(long time, Runnable action) {
        eventQueue.at(time, action);
    }

    public final void after(long nanos, Runnable action) {
        at(now() + nanos, action);
    }

    /** Increments a coverage counter. */
    public final void count(String what) {
        coverage.count(what);
    }

    public final long seed() {
        return seed;
    }

    public final Coverage coverage() {
        return coverage;
    }

    /** Writes a line to the trace, if tracing is on. */
    public final void trace(Object... words) {
        if (traceSink != null) {
            StringBuilder line = new StringBuilder();
            line.append("%12.6f".formatted(eventQueue.now() / 1e9));
            for (Object word : words) {
                line.append(' ').append(word);
            }
            traceSink.accept(line.toString());
        }
    }

    final long events() {
        return eventQueue.events();
    }

    /** Counts an event, and writes it to the trace. */
    public final void record(String event) {
        trace(event);
        count(event);
    }

    /** Fails the run, because {@code invariant} does not hold. The first report counts. */
    public void report(String invariant, String sentence) {
        if (violation == null) {
            violation = new Violation(invariant, sentence);
        }
    }

    @Nullable Violation violation() {
        return violation;
    }

    /** Fails the run, because the code under test has thrown. */
    public final void reportThrown(Exception thrown) {
        Stream.of(thrown.getStackTrace()).forEach(frame -> trace("at", frame));
        report("I23", "threw " + thrown);
    }

    /**
     * Runs events until {@code done} holds or the time is over. An event may call this, and so
     * block while the rest of the world runs.
     *
     * @return whether {@code done} holds
     * @throws ViolationError as soon as a violation is reported
     */
    public final boolean runUntil(BooleanSupplier done, long timeoutNanos) {
        long end = now() + timeoutNanos;
        do {
            Violation found = violation();
            if (found != null) {
                throw new ViolationError(found.invariant(), found.sentence());
            }
            if (done.getAsBoolean()) {
                return true;
            }
        } while (eventQueue.step(end));
        return false;
    }

    public final void runFor(long nanos) {
        runUntil(() -> false, nanos);
    }

    /** Plays a script to its end or its first violation. */
    public final World.Run play(Script script) {
        try {
            script.play();
        } catch (ViolationError broken) {
            report(broken.violation().invariant(), broken.violation().sentence());
        } catch (IOException | RuntimeException thrown) {
            reportThrown(thrown);
        }
        return new World.Run(seed, violation(), events(), now(), 0, 0, 0, 0, coverage);
    }

    /** Runs a world in place of a script, with this run's trace. */
    public final World.Run play(World<?> world) {
        try {
            return (traceSink == null ? world : world.withTrace(traceSink)).run();
        } catch (RuntimeException thrown) {
            return play(() -> reportThrown(thrown));
        }
    }

    /** Called when the network loses a frame. */
    void onDropped(int from, int to, String counter) {
        count(counter);
    }
}
