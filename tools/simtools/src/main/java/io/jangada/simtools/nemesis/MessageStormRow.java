package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;

import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.List;
import java.util.Map;

/** Scoreboard row 16: 30 % of all messages are lost, 50 % are duplicated, and all are reordered. */
public final class MessageStormRow extends SeededRow {
    /** The number of runs that the row needs to pass. */
    private static final int RUNS_REQUIRED = 1_000;

    private static final long MINUTE = 60 * SECOND;
    private static final double LOST = 0.3;
    private static final double TWICE = 0.5;
    private static final double LATE = 0.3;
    private static final String RUNS = "runs";
    private static final String MINUTES = "simulated minutes a run";
    private static final String GAP = "milliseconds without an acknowledged write, at most";
    private static final String IDLE_MINUTES = "minutes without a write";

    /**
     * Creates the row.
     *
     * @param seeds number of runs
     * @param minutes simulated duration of the faults in each run
     */
    public MessageStormRow(int seeds, long minutes) {
        super(
                16,
                "messages are lost, duplicated and reordered for an hour",
                seeds,
                List.of((seed, tally) -> run(seed, minutes, tally)));
    }

    /** Returns this row's faults, which start after one second. */
    static Fault storm(long lengthNanos) {
        return new Fault.Storm(SECOND, lengthNanos, LOST, TWICE, LATE);
    }

    /** Returns a cluster of three or five members whose messages do not keep their order. */
    static Setup setup(long seed, long lengthNanos) {
        Setup.Pace pace = new Setup.Pace(1_000, 40_000, MS / 2, 2 * MS, MS / 10, 5 * MS, false);
        int members = seed % 2 == 0 ? 5 : 3;
        return FaultScenarioRun.setup(members, FaultScenarioRun.CORE, pace, lengthNanos);
    }

    private static void run(long seed, long minutes, RowTally tally) {
        long end = SECOND + minutes * MINUTE;
        LoadSize lightLoad = new LoadSize(2, 4, SECOND, 256);
        FaultScenarioRun result =
                FaultScenarioRun.of(seed, setup(seed, end), lightLoad, List.of(storm(end)));
        tally.count(RUNS);
        tally.recordMax(MINUTES, minutes);
        if (!result.checkSafety(tally, "storm")) {
            return;
        }
        tally.recordMax(GAP, result.longestWithoutWrite(SECOND, end) / MS);
        for (long from = SECOND; from < end; from += MINUTE) {
            if (result.writes(from, from + MINUTE) == 0) {
                tally.count(IDLE_MINUTES);
                tally.recordViolation(
                        "seed %d: no write was acknowledged for a whole minute".formatted(seed));
            }
        }
        for (String what : List.of("message lost", "message twice", "message late")) {
            tally.count(what, result.run().coverage().of(what));
        }
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(RUNS) >= RUNS_REQUIRED && tally.of(MINUTES) >= 60;
    }

    @Override
    public String summary(Map<String, Long> counts) {
        long runs = counts.getOrDefault(RUNS, 0L);
        return "%s of %,d minutes: safe; %,d writes, longest gap between writes %,d ms; %,d messages lost, %,d duplicated"
                .formatted(
                        runs < RUNS_REQUIRED
                                ? "%,d of %,d seeds".formatted(runs, RUNS_REQUIRED)
                                : "1,000 seeds",
                        counts.getOrDefault(MINUTES, 0L),
                        counts.getOrDefault("writes acknowledged", 0L),
                        counts.getOrDefault(GAP, 0L),
                        counts.getOrDefault("message lost", 0L),
                        counts.getOrDefault("message twice", 0L));
    }
}
