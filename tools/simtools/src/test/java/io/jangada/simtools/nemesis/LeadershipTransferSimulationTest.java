package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Leadership is transferred continually under load. */
@Tag("long")
final class LeadershipTransferSimulationTest {
    private static final long END = SETTLED + 30 * SECOND;
    private static final String REQUESTED = "transfers asked for";
    private static final String NEW_LEADERS = "leaders that came of them";
    private static final String GAP = "milliseconds without an acknowledged write, at most";

    @Test
    void transfersCauseNoOutage() {
        check(1);
    }

    @Test
    @Tag("slow")
    void transfersCauseNoOutageWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally = Cases.run(seeds, List.of(LeadershipTransferSimulationTest::run));
        assertThat(tally.of(NEW_LEADERS)).isGreaterThan(20L * seeds);
    }

    private static void run(long seed, Tally tally) {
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
}
