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

/** Scoreboard row 17: a leader can send but not receive, or receive but not send. */
public final class OneWayPartitionRow extends SeededRow {
    private static final long FAULT_NANOS = 10 * SECOND;
    private static final String CASES = "leaders cut off one way";
    private static final String NEXT_LEADER_MILLIS = "milliseconds to the next leader, at most";
    private static final String STEP_DOWN_MILLIS =
            "milliseconds until the old one steps down, at most";
    private static final String IN_TIME = "next leader within 3 election time-outs";

    /** Creates the row with {@code seeds} runs of each of its four scenarios. */
    public OneWayPartitionRow(int seeds) {
        super(17, "a leader that can only send or only receive", seeds, scenarios());
    }

    private static List<SeededPart> scenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (int members : new int[] {3, 5}) {
            scenarios.add((seed, tally) -> run(seed, members, true, tally));
            scenarios.add((seed, tally) -> run(seed, members, false, tally));
        }
        return scenarios;
    }

    private static void run(long seed, int members, boolean deaf, RowTally tally) {
        String name = (deaf ? "deaf leader of " : "mute leader of ") + members;
        long at = SETTLED + KeyedRandom.of(seed, "one way", 0).between(0, SECOND);
        List<Fault.Link> links = new ArrayList<>();
        for (int other = 1; other <= members; other++) {
            links.add(deaf ? new Fault.Link(other, 0) : new Fault.Link(0, other));
        }
        Fault cut = new Fault.Cut(at, FAULT_NANOS, links, name);
        FaultScenarioRun result =
                FaultScenarioRun.of(
                        seed, FaultScenarioRun.setup(members, at + FAULT_NANOS), List.of(cut));
        tally.count(CASES);
        LeaderTimeline.Tenure old = result.requireLeaderAt(at, tally, name);
        if (!result.checkSafety(tally, name) || old == null) {
            return;
        }
        LeaderTimeline.Tenure next = result.leaders().after(old, at);
        if (next == null) {
            tally.recordViolation("%s, seed %d: no new leader was elected".formatted(name, seed));
            return;
        }
        tally.recordMax(NEXT_LEADER_MILLIS, (next.from() - at) / MS);
        tally.recordMax(STEP_DOWN_MILLIS, (old.until() - at) / MS);
        if (next.from() - at < 3 * ELECTION_TIMEOUT) {
            tally.count(IN_TIME);
        }
        if (old.until() - at > 3 * ELECTION_TIMEOUT) {
            tally.recordViolation(
                    "%s, seed %d: the old leader did not step down within 3 election timeouts"
                            .formatted(name, seed));
        }
        if (result.leaders().servedLate() > 0) {
            tally.recordViolation(
                    "%s, seed %d: the old leader served after the new one had"
                            .formatted(name, seed));
        }
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(IN_TIME) == tally.of(CASES);
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d leaders cut off, %,d replaced within 3 election timeouts of 1 s (slowest: %,d"
                    + " ms); the old leader stepped down within %,d ms; two leaders never served at"
                    + " once",
                CASES,
                IN_TIME,
                NEXT_LEADER_MILLIS,
                STEP_DOWN_MILLIS);
    }
}
