package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Scoreboard row 23: leadership is transferred continually under load. */
public final class LeadershipTransferRow extends SeededRow {
    private static final long END = SETTLED + 30 * SECOND;
    private static final String REQUESTED = "transfers asked for";
    private static final String NEW_LEADERS = "leaders that came of them";
    private static final String GAP = "milliseconds without an acknowledged write, at most";

    /** Creates the row with {@code seeds} runs of 30 seconds of transfers. */
    public LeadershipTransferRow(int seeds) {
        super(
                23,
                "repeated leadership transfers under load",
                seeds,
                List.of(LeadershipTransferRow::run));
    }

    private static void run(long seed, RowTally tally) {
        KeyedRandom choice = KeyedRandom.of(seed, "transfers", 0);
        int members = choice.happens(0.5) ? 3 : 5;
        List<Fault> transfers = new ArrayList<>();
        for (long at = SETTLED; at < END; at += choice.spread(MS, SECOND)) {
            transfers.add(new Fault.Transfer(at, 1 + choice.below(members)));
        }
        FaultScenarioRun result =
                FaultScenarioRun.of(seed, FaultScenarioRun.setup(members, END + SECOND), transfers);
        if (!result.checkSafety(tally, "transfers")) {
            return;
        }
        tally.count("runs");
        tally.count(REQUESTED, transfers.size());
        tally.count(
                NEW_LEADERS,
                result.leaders().all().stream()
                        .filter(tenure -> tenure.from() >= SETTLED && tenure.from() < END)
                        .count());
        long gap = result.longestWithoutWrite(SETTLED, END + SECOND);
        tally.recordMax(GAP, gap / MS);
        if (gap >= ELECTION_TIMEOUT) {
            tally.recordViolation("seed %d: no write for %d ms".formatted(seed, gap / MS));
        }
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d transfers requested in %,d runs, %,d new leaders; 0 writes lost or applied"
                    + " twice; longest gap between writes %,d ms, with an election timeout of 1,000"
                    + " ms",
                REQUESTED,
                "runs",
                NEW_LEADERS,
                GAP);
    }
}
