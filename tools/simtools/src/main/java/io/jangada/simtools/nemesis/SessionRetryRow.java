package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;

import io.jangada.node.SnapshotPolicy;
import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.internal.world.SessionCase;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.internal.world.Setups;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.SessionLoad;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.WorkloadKind;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.ScoreboardRow;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Scoreboard row 24: clients retry their requests at random members, under the faults of several
 * families. Two further runs fill the session table and its cache while members crash. A retry
 * counts only if it went through the log and was answered.
 */
public final class SessionRetryRow extends ScoreboardRow {
    private static final long RETRIES_REQUIRED = 1_000_000;
    private static final int PARTS = 20;
    private static final int SEEDS_PER_PART_MAX = 100;
    private static final List<Family> FAMILIES =
            List.of(
                    Family.SWARM,
                    Family.CRASH,
                    Family.NETWORK,
                    Family.MEMBERS,
                    Family.POWER,
                    Family.PARTITION,
                    Family.SUCCESSION);

    private static final String RUNS = "runs";
    private static final String LEADERS = "leaders";
    private static final String UPGRADES = "cluster version raised";

    public SessionRetryRow() {
        super(24, "client retries, sent to any member, across failures");
    }

    @Override
    public List<Part> parts() {
        List<Part> parts = new ArrayList<>(forEachSeed(PARTS, SessionRetryRow::runPart));
        parts.add(SessionRetryRow::runFloods);
        return parts;
    }

    /** Runs seeds until this part has its share of the retries. */
    private static void runPart(long firstSeed, RowTally tally) {
        String retries = SessionCase.RETRY_ANSWERED.label();
        long enough = tally.of(retries) + RETRIES_REQUIRED / PARTS;
        for (long i = 0; i < SEEDS_PER_PART_MAX && tally.of(retries) < enough; i++) {
            run(firstSeed + i * PARTS, tally);
        }
    }

    static void run(long seed, RowTally tally) {
        Family family = FAMILIES.get(Math.floorMod(seed, FAMILIES.size()));
        Scene scene = SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS);
        String name = "%s, seed %d".formatted(family.displayName(), seed);
        record(name, WorkloadKind.SESSIONS.world(scene).run(), tally);
    }

    static void runFloods(RowTally tally) {
        flood(SessionLoad.Flood.SESSIONS, 12_000, tally);
        flood(SessionLoad.Flood.RESPONSES, 1_000, tally);
    }

    /** The leader crashes every few seconds, and restores a large table when it starts again. */
    private static void flood(SessionLoad.Flood flood, int snapshotEntries, RowTally tally) {
        SnapshotPolicy snapshots =
                new SnapshotPolicy(1L << 30, snapshotEntries, 60 * SECOND, 0, 0, 1L << 30, SECOND);
        Setup setup = Setups.withSnapshots(FaultScenarioRun.setup(3, 20 * SECOND), snapshots);
        List<Fault> faults = new ArrayList<>();
        for (long at = 3 * SECOND; at < setup.troubled(); at += 7 * SECOND) {
            faults.add(new Fault.Crash(at, 0, 5 * SECOND));
        }
        LoadSize size = new LoadSize(2, 4, SECOND / 10, 256);
        ConfiguredWorld<?> world = SessionLoad.world(1, setup, faults, size, flood);
        record("flood of " + flood, world.run(), tally);
    }

    private static void record(String name, World.Run run, RowTally tally) {
        tally.count(RUNS);
        tally.count(LEADERS, run.leaders());
        tally.count(UPGRADES, run.coverage().of(UPGRADES));
        FaultScenarioRun.record(
                tally, name, run, Stream.of(SessionCase.values()).map(SessionCase::label));
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(SessionCase.RETRY_ANSWERED.label()) >= RETRIES_REQUIRED
                && tally.of(UPGRADES) > 0
                && Stream.of(SessionCase.values()).allMatch(each -> tally.of(each.label()) > 0);
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return format(
                counts,
                "%,d retries answered in %,d runs with %,d rolling upgrades: %,d by another member,"
                        + " %,d in a later term; %,d sessions expired and %,d were evicted",
                SessionCase.RETRY_ANSWERED.label(),
                RUNS,
                UPGRADES,
                SessionCase.RETRY_AT_OTHER_MEMBER.label(),
                SessionCase.RETRY_IN_LATER_TERM.label(),
                SessionCase.EXPIRED.label(),
                SessionCase.EVICTED.label());
    }
}
