package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Cases.SeededPart;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** A leader can send but not receive, or receive but not send. */
@Tag("long")
final class OneWayPartitionSimulationTest {
    private static final long FAULT_NANOS = 10 * SECOND;
    private static final String CASES = "leaders cut off one way";
    private static final String NEXT_LEADER_MILLIS = "milliseconds to the next leader, at most";
    private static final String STEP_DOWN_MILLIS =
            "milliseconds until the old one steps down, at most";
    private static final String IN_TIME = "next leader within 3 election time-outs";

    @Test
    void replacesTheLeader() {
        check(1);
    }

    @Test
    @Tag("slow")
    void replacesTheLeaderWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally = Cases.run(seeds, scenarios());
        assertThat(tally.of(IN_TIME)).as(IN_TIME).isEqualTo(4L * seeds);
    }

    private static List<SeededPart> scenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (int members : new int[] {3, 5}) {
            scenarios.add((seed, tally) -> run(seed, members, true, tally));
            scenarios.add((seed, tally) -> run(seed, members, false, tally));
        }
        return scenarios;
    }

    private static void run(long seed, int members, boolean deaf, Tally tally) {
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
}
