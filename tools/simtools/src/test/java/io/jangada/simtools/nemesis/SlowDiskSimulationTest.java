package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Cases.SeededPart;
import io.jangada.simtools.storage.Tally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The disk of one member is 100 times slower, or stuck, for 30 seconds. */
@Tag("long")
final class SlowDiskSimulationTest {
    private static final long FAULT_NANOS = 30 * SECOND;
    private static final long BASELINE_NANOS = 10 * SECOND;
    private static final int SLOWER = 100;
    private static final double STUCK = 1e12;

    /** An fsync takes 2 to 20 ms. */
    private static final Setup.Pace PACE =
            new Setup.Pace(1_000, 40_000, 2 * MS, 20 * MS, MS / 10, MS, true);

    private static final String LEADERS = "under the leader";
    private static final String FOLLOWERS = "under a follower";
    private static final String MOVED = "leadership moved within 3 election time-outs";
    private static final String HANDOVER_MILLIS = "milliseconds until it moved, at most";
    private static final String HALF = "half the throughput stayed";
    private static final String THROUGHPUT_LOST = "percent of the throughput lost, at most";
    private static final String BACK = "the lead came back meanwhile";

    @Test
    void movesLeadershipAndKeepsThroughput() {
        check(Sampling.count(1, 2));
    }

    @Test
    @Tag("slow")
    void movesLeadershipAndKeepsThroughputWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally = Cases.run(seeds, scenarios());
        assertThat(tally.of(MOVED)).as(MOVED).isEqualTo(tally.of(LEADERS)).isPositive();
        assertThat(tally.of(HALF)).as(HALF).isEqualTo(4L * seeds);
    }

    private static List<SeededPart> scenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (double times : new double[] {SLOWER, STUCK}) {
            scenarios.add((seed, tally) -> run(seed, 0, times, tally));
            scenarios.add((seed, tally) -> run(seed, 1 + (int) (seed % 3), times, tally));
        }
        return scenarios;
    }

    /** Member 0 stands for the current leader. */
    private static void run(long seed, int member, double times, Tally tally) {
        String name = times == SLOWER ? "slow disk" : "stuck disk";
        KeyedRandom choice = KeyedRandom.of(seed, name, member);
        int members = choice.happens(0.5) ? 3 : 5;
        long at = SETTLED + BASELINE_NANOS + choice.between(0, SECOND);
        long end = at + FAULT_NANOS;
        List<Fault> faults = List.of(new Fault.SlowDisk(at, FAULT_NANOS, member, times));
        Setup setup = FaultScenarioRun.setup(members, FaultScenarioRun.CORE, PACE, end);
        FaultScenarioRun result = FaultScenarioRun.of(seed, setup, faults);
        LeaderTimeline.Tenure old = result.requireLeaderAt(at, tally, name);
        if (!result.checkSafety(tally, name) || old == null) {
            return;
        }
        if (member == 0 || old.leader().value() == member) {
            tally.count(LEADERS);
            recordHandover(result, old, at, end, tally);
        } else {
            tally.count(FOLLOWERS);
        }
        double before = (double) result.writes(at - BASELINE_NANOS, at) / BASELINE_NANOS;
        double since = (double) result.writes(at, end) / FAULT_NANOS;
        tally.recordMax(THROUGHPUT_LOST, Math.max(0, Math.round(100 - 100 * since / before)));
        if (since >= before / 2) {
            tally.count(HALF);
        }
    }

    private static void recordHandover(
            FaultScenarioRun result, LeaderTimeline.Tenure old, long at, long end, Tally tally) {
        LeaderTimeline.Tenure next = result.leaders().after(old, at);
        if (next == null) {
            return;
        }
        tally.recordMax(HANDOVER_MILLIS, (next.from() - at) / MS);
        if (next.from() - at <= 3 * ELECTION_TIMEOUT && !next.leader().equals(old.leader())) {
            tally.count(MOVED);
        }
        tally.count(
                BACK,
                result.leaders().all().stream()
                        .filter(tenure -> tenure.from() > at && tenure.from() < end)
                        .filter(tenure -> tenure.leader().equals(old.leader()))
                        .count());
    }
}
