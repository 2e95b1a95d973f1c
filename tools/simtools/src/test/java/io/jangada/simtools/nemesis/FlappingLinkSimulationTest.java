package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Settings;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** Links go down and up every 100 ms, either all links or those of two members out of five. */
@Tag("long")
final class FlappingLinkSimulationTest {
    /** Timeouts so short that ten election timeouts fit within a client's request timeout. */
    private static final Settings CORE = Settings.of(50, 300);

    private static final long INTERVAL_NANOS = 100 * MS;
    private static final long END = SETTLED + 30 * SECOND;
    private static final int MEMBERS = 5;
    private static final String STABLE = "runs with a stable majority";
    private static final String ALL = "runs in which all links flap";
    private static final String OPERATIONS = "operations beside a stable majority";
    private static final String SLOW = "of these, slower than 10 election time-outs";
    private static final String P99 = "milliseconds, the 99th percentile of the worst run";

    @Test
    void staysSafeAndServesBesideStableMajority() {
        check(1);
    }

    @Test
    @Tag("slow")
    void staysSafeAndServesBesideStableMajorityWithManySeeds() {
        check(25);
    }

    private static void check(int seeds) {
        Tally tally =
                Cases.run(
                        seeds,
                        List.of(
                                (seed, each) -> run(seed, 2, each),
                                (seed, each) -> run(seed, MEMBERS, each)));
        assertThat(tally.of(OPERATIONS)).isGreaterThan(500L * seeds);
    }

    /** Runs one seed in which all links of the first {@code flapping} members flap. */
    private static void run(long seed, int flapping, Tally tally) {
        KeyedRandom choice = KeyedRandom.of(seed, "flapping", flapping);
        List<Fault> cuts = new ArrayList<>();
        for (long at = SETTLED; at < END; at += INTERVAL_NANOS) {
            List<Fault.Link> links = new ArrayList<>();
            for (int from = 1; from <= MEMBERS; from++) {
                for (int to = 1; to <= MEMBERS; to++) {
                    if (from != to && Math.min(from, to) <= flapping && choice.happens(0.5)) {
                        links.add(new Fault.Link(from, to));
                    }
                }
            }
            cuts.add(new Fault.Cut(at, INTERVAL_NANOS, links, "flap"));
        }
        FaultScenarioRun result =
                FaultScenarioRun.of(
                        seed,
                        FaultScenarioRun.setup(MEMBERS, CORE, FaultScenarioRun.PACE, END),
                        cuts);
        boolean stable = flapping < MEMBERS;
        tally.count(stable ? STABLE : ALL);
        if (!result.checkSafety(tally, flapping + " members flap") || !stable) {
            return;
        }
        List<Long> latencies = result.latencies(SETTLED, END);
        long p99 = latencies.get(latencies.size() * 99 / 100);
        long bound = 10 * CORE.electionTimeoutMin();
        tally.count(OPERATIONS, latencies.size());
        tally.count(SLOW, latencies.stream().filter(each -> each >= bound).count());
        tally.recordMax(P99, p99 / MS);
        if (p99 >= bound) {
            tally.recordViolation(
                    "seed %d: the 99th percentile is %d ms".formatted(seed, p99 / MS));
        }
    }
}
