package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** 30 % of all messages are lost, 50 % are duplicated, and all are reordered. */
@Tag("long")
final class MessageStormSimulationTest {

    private static final long MINUTE = 60 * SECOND;
    private static final double LOST = 0.3;
    private static final double TWICE = 0.5;
    private static final double LATE = 0.3;
    private static final String RUNS = "runs";
    private static final String MINUTES = "simulated minutes a run";
    private static final String GAP = "milliseconds without an acknowledged write, at most";
    private static final String IDLE_MINUTES = "minutes without a write";

    @Test
    void progressesInEveryMinute() {
        check(2, 2);
    }

    /** The system property {@code sim.seeds} sets the number of runs (default 100). */
    @Test
    @Tag("slow")
    @Timeout(value = 4, unit = TimeUnit.HOURS)
    void progressesInEveryMinuteOfAnHour() {
        check(Integer.getInteger("sim.seeds", 100), 60);
    }

    private static void check(int seeds, long minutes) {
        Tally tally = Cases.run(seeds, List.of((seed, each) -> run(seed, minutes, each)));
        assertThat(tally.of("message lost")).isGreaterThan(1_000);
        assertThat(tally.of("message twice")).isGreaterThan(tally.of("message lost"));
    }

    /** Returns the faults, which start after one second. */
    static Fault storm(long lengthNanos) {
        return new Fault.Storm(SECOND, lengthNanos, LOST, TWICE, LATE);
    }

    /** Returns a cluster of three or five members whose messages do not keep their order. */
    static Setup setup(long seed, long lengthNanos) {
        Setup.Pace pace = new Setup.Pace(1_000, 40_000, MS / 2, 2 * MS, MS / 10, 5 * MS, false);
        int members = seed % 2 == 0 ? 5 : 3;
        return FaultScenarioRun.setup(members, FaultScenarioRun.CORE, pace, lengthNanos);
    }

    private static void run(long seed, long minutes, Tally tally) {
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
}
