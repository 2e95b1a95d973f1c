package io.jangada.simtools.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Tally;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Continuous membership changes, with a member crashing in the middle of each. */
@Tag("slow")
final class MembershipChurnSimulationTest {
    private static final long MS = 1_000_000;

    /**
     * The changes requested in each run. Some are not possible when their time comes. A removed id
     * cannot be added again, so a longer run would soon have no members left to change.
     */
    private static final int CHANGES_PER_RUN = 20;

    private static final String DONE = "change ends done";
    private static final String CRASHES = "took effect Crash";
    private static final String LEADERS = "leaders elected";

    @Test
    void completesTenThousandChangesAndHeals() {
        int seeds = 1_250;
        Tally tally = Cases.run(seeds, List.of(MembershipChurnSimulationTest::run));
        assertThat(tally.of(DONE)).isGreaterThanOrEqualTo(10_000);
        assertThat(tally.of("healed")).isEqualTo(seeds);
    }

    private static void run(long seed, Tally tally) {
        Scene drawn = SceneGenerator.scene(Family.MEMBERS, seed, MS);
        Setup setup = drawn.setup();
        long election = setup.core().electionTimeoutMin();
        KeyedRandom choice = KeyedRandom.of(seed, "changes", 0);
        List<Fault> faults = new ArrayList<>();
        long at = 4 * election;
        for (int i = 0; i < CHANGES_PER_RUN; i++) {
            Fault.What[] all = Fault.What.values();
            int member = 1 + choice.below(setup.members());
            int other = 1 + choice.below(setup.members());
            Fault.What what = all[choice.below(all.length)];
            faults.add(new Fault.Change(at, 0, what, member, other));
            long soon = at + choice.spread(MS / 10, 2 * setup.core().heartbeat());
            int crashed = choice.happens(0.5) ? 0 : member;
            faults.add(new Fault.Crash(soon, crashed, choice.between(MS, election)));
            at += choice.between(3 * election, 6 * election);
        }
        faults.sort(Comparator.comparingLong(Fault::at));
        Setup lasting =
                new Setup(
                        setup.members(),
                        setup.voters(),
                        setup.core(),
                        setup.limits(),
                        setup.applyLagMax(),
                        setup.proposalsMax(),
                        at,
                        setup.narrow(),
                        setup.snapshots(),
                        setup.pace());
        World.Run run = KeyValueLoad.world(new Scene(seed, lasting, drawn.load(), faults)).run();
        tally.count("runs");
        tally.count(LEADERS, run.leaders());
        FaultScenarioRun.record(tally, "seed " + seed, run, Stream.of(DONE, CRASHES, "healed"));
    }
}
