package io.jangada.simtools.nemesis;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Scoreboard row 22: continuous membership changes, with a member crashing in the middle of each.
 */
public final class MembershipChurnRow extends SeededRow {
    private static final long MS = 1_000_000;

    /**
     * The changes requested in each run. Some are not possible when their time comes. A removed id
     * cannot be added again, so a longer run would soon have no members left to change.
     */
    private static final int CHANGES_PER_RUN = 20;

    private static final String DONE = "change ends done";
    private static final String CRASHES = "took effect Crash";
    private static final String LEADERS = "leaders elected";

    /**
     * @param runs the number of runs, each of which requests 20 changes
     */
    public MembershipChurnRow(int runs) {
        super(
                22,
                "membership changes, with a crash during each",
                runs,
                List.of(MembershipChurnRow::run));
    }

    private static void run(long seed, RowTally tally) {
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
        World.Run run =
                KeyValueLoad.world(new Scene(seed, setup.lasting(at), drawn.load(), faults)).run();
        tally.count("runs");
        tally.count(LEADERS, run.leaders());
        FaultScenarioRun.record(tally, "seed " + seed, run, Stream.of(DONE, CRASHES, "healed"));
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(DONE) >= 10_000 && tally.of("healed") == tally.of("runs");
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d changes completed, with %,d crashes and %,d leaders; %,d of %,d runs"
                        + " recovered",
                DONE,
                CRASHES,
                LEADERS,
                "healed",
                "runs");
    }
}
