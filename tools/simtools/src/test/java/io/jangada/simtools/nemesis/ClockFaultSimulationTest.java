package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that reads are never stale under faulty clocks. ReadIndex reads run while clocks jump by
 * up to an hour or run at half to twice their speed. Lease reads run at the largest drift that
 * leases allow. Leaders are partitioned away repeatedly to force elections. Clocks never go back,
 * because members read only monotonic clocks.
 */
@Tag("long")
final class ClockFaultSimulationTest {
    private static final int PARTITIONS = 10;
    private static final long INTERVAL_NANOS = 6 * SECOND;
    private static final long PARTITION_NANOS = 3 * SECOND;
    private static final long JUMP_MAX_NANOS = 3_600 * SECOND;

    private static final String RUNS = "runs";
    private static final String LEADERS = "leaders";
    private static final String READ_INDEX_READS = "reads by read index, clocks at any pace";
    private static final String LEASE_READS = "reads by lease, clocks within its bound";

    @Test
    void servesNoStaleRead() {
        check(Sampling.count(1, 2));
    }

    @Test
    @Tag("slow")
    void servesNoStaleReadWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally =
                Cases.run(
                        seeds,
                        List.of(
                                (seed, each) -> run(seed, false, each),
                                (seed, each) -> run(seed, true, each)));
        assertThat(tally.of(LEADERS)).isGreaterThan(tally.of(RUNS) * PARTITIONS / 2);
        assertThat(tally.of(LEASE_READS)).isGreaterThan(100);
        assertThat(tally.of(READ_INDEX_READS)).isPositive();
    }

    private static void run(long seed, boolean lease, Tally tally) {
        KeyedRandom choice = KeyedRandom.of(seed, "clocks", lease ? 1 : 0);
        int members = choice.happens(0.5) ? 3 : 5;
        List<Fault> faults = new ArrayList<>();
        List<Fault.Link> links = FaultScenarioRun.linksOfLeader(members);
        for (int cut = 0; cut < PARTITIONS; cut++) {
            long at = SETTLED + cut * INTERVAL_NANOS + choice.between(0, SECOND);
            for (int member = 1; member <= members; member++) {
                double rate = lease ? SimWorld.LEASE_RATE_MAX : choice.logUniform(0.5, 2);
                faults.add(new Fault.Drift(at, member, rate));
            }
            if (lease) {
                faults.add(new Fault.Drift(at, 0, SimWorld.LEASE_RATE_MIN));
            } else {
                faults.add(new Fault.Leap(at, choice.below(members + 1), drawJump(choice)));
            }
            faults.add(
                    new Fault.Cut(
                            at + FaultScenarioRun.CORE.heartbeat(),
                            PARTITION_NANOS,
                            links,
                            "cut off"));
        }
        long end = SETTLED + PARTITIONS * INTERVAL_NANOS + 2 * SECOND;
        Setup setup = FaultScenarioRun.setup(members, end);
        StaleReadDetector reader = new StaleReadDetector();
        FaultScenarioRun result = reader.run(seed, setup, faults);
        String name = lease ? "by lease" : "by read index";
        tally.count(RUNS);
        if (!result.checkSafety(tally, name)) {
            return;
        }
        tally.count(LEADERS, result.run().leaders());
        if (lease) {
            tally.count(LEASE_READS, result.run().coverage().of("probe read-by-lease"));
        } else {
            tally.count(READ_INDEX_READS, reader.reads().size());
        }
        for (StaleReadDetector.ObservedRead read :
                StaleReadDetector.staleReads(reader.reads(), result.operations())) {
            tally.recordViolation("%s, seed %d: stale read %s".formatted(name, seed, read));
        }
    }

    private static long drawJump(KeyedRandom choice) {
        return choice.spread(FaultScenarioRun.CORE.heartbeat(), JUMP_MAX_NANOS);
    }
}
