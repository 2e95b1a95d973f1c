package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** A leader is paused for 30 seconds and resumes with reads waiting for it. */
@Tag("long")
final class PausedLeaderSimulationTest {
    private static final long PAUSE_NANOS = 30 * SECOND;

    /** A clock rate at which the whole pause appears shorter than an election timeout. */
    private static final double STOPPED_CLOCK_RATE = 0.01;

    private static final String CASES = "leaders paused for 30 s";
    private static final String WAITED = "reads asked of them meanwhile, and served by them later";
    private static final String SERVED = "reads served in all";

    @Test
    void servesNoStaleRead() {
        check(2);
    }

    @Test
    @Tag("slow")
    void servesNoStaleReadWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally = Cases.run(seeds, List.of(PausedLeaderSimulationTest::run));
        assertThat(tally.of(WAITED)).isGreaterThan(10);
    }

    private static void run(long seed, Tally tally) {
        KeyedRandom choice = KeyedRandom.of(seed, "paused", 0);
        int members = choice.happens(0.5) ? 3 : 5;
        long at = SETTLED + choice.between(0, SECOND);
        long end = at + PAUSE_NANOS;
        Setup setup = FaultScenarioRun.setup(members, end + 5 * SECOND);
        StaleReadDetector reader = new StaleReadDetector();
        List<Fault> faults = seed % 2 == 0 ? suspended(members, at, end) : paused(at);
        FaultScenarioRun result = reader.run(seed, setup, faults);
        tally.count(CASES);
        LeaderTimeline.Tenure old = result.requireLeaderAt(at, tally, "pause");
        if (!result.checkSafety(tally, "pause") || old == null) {
            return;
        }
        int paused = (int) old.leader().value() - 1;
        tally.count(SERVED, reader.reads().size());
        tally.count(
                WAITED,
                reader.reads().stream()
                        .filter(read -> read.member() == paused)
                        .filter(read -> read.invoked() < end && read.served() >= end)
                        .count());
        for (StaleReadDetector.ObservedRead read :
                StaleReadDetector.staleReads(reader.reads(), result.operations())) {
            tally.recordViolation("seed %d: stale read %s".formatted(seed, read));
        }
        if (result.leaders().after(old, at) == null || old.until() < end) {
            tally.recordViolation(
                    "seed %d: no new leader was elected, or the old one was not paused"
                            .formatted(seed));
        }
    }

    /**
     * The leader's clock keeps running, so it notices the missing heartbeats as soon as it resumes.
     */
    private static List<Fault> paused(long at) {
        return List.of(new Fault.Pause(at, 0, PAUSE_NANOS));
    }

    /**
     * Models a suspended machine: its clock almost stops, and its network returns after it does.
     * Nothing tells it that it has been replaced when it handles the waiting reads.
     */
    private static List<Fault> suspended(int members, long at, long end) {
        List<Fault> faults = new ArrayList<>();
        List<Fault.Link> links = FaultScenarioRun.linksOfLeader(members);
        faults.add(new Fault.Pause(at, 0, PAUSE_NANOS));
        faults.add(new Fault.Drift(at, 0, STOPPED_CLOCK_RATE));
        faults.add(new Fault.Cut(at, PAUSE_NANOS + ELECTION_TIMEOUT / 2, links, "asleep"));
        for (int member = 1; member <= members; member++) {
            faults.add(new Fault.Drift(end, member, 1));
        }
        return faults;
    }
}
