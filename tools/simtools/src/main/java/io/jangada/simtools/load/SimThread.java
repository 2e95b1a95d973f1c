package io.jangada.simtools.load;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.HostProcess;

import java.util.function.LongSupplier;

/** A simulated thread, which runs when it is woken or its idle time ends. */
public final class SimThread {
    private static final long DELAY_MIN_NANOS = 10_000;
    private static final long DELAY_MAX_NANOS = 30_000_000;

    /** Longer than any run, so such a sleep needs no timer. */
    private static final long SLEEP_NANOS_MAX = 86_400_000_000_000L;

    /** Schedules an action of a process, and drops it if that process ends first. */
    public interface Timer {
        void after(long nanos, Runnable action);
    }

    private final Timer timer;
    private final LongSupplier delayNanos;
    private final LongSupplier work;
    private boolean woken;

    /** Identifies the timer of the last turn, which replaces all earlier ones. */
    private long turns;

    /**
     * @param work does one turn, and returns the idle time after it in nanoseconds
     */
    public SimThread(HostProcess<?> process, Choice choice, LongSupplier work) {

        this(process::after, () -> choice.spread(DELAY_MIN_NANOS, DELAY_MAX_NANOS), work);
    }

    /** Creates a thread that runs {@code delayNanos} after each wake-up. */
    public SimThread(Timer timer, LongSupplier delayNanos, LongSupplier work) {
        this.timer = timer;
        this.delayNanos = delayNanos;
        this.work = work;
    }

    public void wake() {
        if (!woken) {
            woken = true;
            timer.after(delayNanos.getAsLong(), this::doWork);
        }
    }

    private void doWork() {
        woken = false;
        long idleNanos = work.getAsLong();
        long turn = ++turns;
        if (idleNanos < SLEEP_NANOS_MAX) {
            timer.after(
                    idleNanos,
                    () -> {
                        if (turn == turns) {
                            wake();
                        }
                    });
        }
    }
}
