package io.jangada.sim.load;

import io.jangada.database.consistency.CheckHost;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.HostProcess;

/** The simulated thread that calls {@link ConsistencyChecker#turn} in one process. */
public final class SimThread {
    private static final long DELAY_MIN_NANOS = 10_000;
    private static final long DELAY_MAX_NANOS = 30_000_000;

    private final HostProcess<?> process;
    private final ConsistencyChecker checker;
    private final CheckHost host;
    private final Choice choice;
    private final Runnable afterTurn;
    private boolean woken;

    /** Identifies the timer of the last turn, which replaces all earlier ones. */
    private long turns;

    public SimThread(
            HostProcess<?> process,
            ConsistencyChecker checker,
            CheckHost host,
            Choice choice,
            Runnable afterTurn) {
        this.process = process;
        this.checker = checker;
        this.host = host;
        this.choice = choice;
        this.afterTurn = afterTurn;
    }

    public void wake() {
        if (!woken) {
            woken = true;
            process.after(choice.spread(DELAY_MIN_NANOS, DELAY_MAX_NANOS), this::turn);
        }
    }

    private void turn() {
        woken = false;
        long idleNanos = checker.turn(host, process.clockNanos());
        afterTurn.run();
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
