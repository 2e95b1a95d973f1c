package io.jangada.sim.internal.load;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.HostProcess;

import java.util.function.LongSupplier;

/** A simulated thread beside the member, which runs when it is woken or its idle time ends. */
public final class SimThread {
    private static final long DELAY_MIN_NANOS = 10_000;
    private static final long DELAY_MAX_NANOS = 30_000_000;

    private final HostProcess<?> process;

    private final Choice choice;
    private final LongSupplier work;
    private boolean woken;

    /** Identifies the timer of the last turn, which replaces all earlier ones. */
    private long turns;

    /**
     * @param work does one turn, and returns the idle time after it in nanoseconds
     */
    public SimThread(HostProcess<?> process, Choice choice, LongSupplier work) {

        this.process = process;

        this.choice = choice;
        this.work = work;
    }

    public void wake() {
        if (!woken) {
            woken = true;
            process.after(choice.spread(DELAY_MIN_NANOS, DELAY_MAX_NANOS), this::turn);
        }
    }

    private void turn() {
        woken = false;
        long idleNanos = work.getAsLong();
        long turn = ++turns;
        process.after(
                idleNanos,
                () -> {
                    if (turn == turns) {
                        wake();
                    }
                });
    }
}
