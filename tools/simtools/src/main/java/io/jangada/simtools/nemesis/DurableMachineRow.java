package io.jangada.simtools.nemesis;

import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.DurableCase;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.WorkloadKind;
import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.SeededRow;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Scoreboard row 31: state machines that are durable by themselves lose their unflushed tail or
 * their whole state, under the faults of several families. The seeds take turns among the three
 * durable workloads.
 */
public final class DurableMachineRow extends SeededRow {
    /** The number of runs that the row needs to pass. */
    public static final int RUNS_REQUIRED = 300;

    private static final List<WorkloadKind> WORKLOADS =
            List.of(
                    WorkloadKind.DURABLE,
                    WorkloadKind.DURABLE_DATABASE,
                    WorkloadKind.DURABLE_SESSIONS);

    /** Their number has no factor in common with that of the workloads, so all pairs occur. */
    private static final List<Family> FAMILIES =
            List.of(Family.SWARM, Family.CRASH, Family.POWER, Family.MEMBERS, Family.OUTDATED);

    private static final String RUNS = "runs";

    /** Creates the row with this number of runs. */
    public DurableMachineRow(int runs) {
        super(
                31,
                "a durable state machine loses its unflushed tail or its whole state",
                runs,
                List.of(DurableMachineRow::run));
    }

    private static void run(long seed, RowTally tally) {
        Family family = FAMILIES.get(Math.floorMod(seed, FAMILIES.size()));
        WorkloadKind workload = WORKLOADS.get(Math.floorMod(seed, WORKLOADS.size()));
        World.Run run =
                workload.world(SceneGenerator.scene(family, seed, SeedRunner.FAULT_PHASE_NANOS))
                        .run();
        tally.count(RUNS);
        String name = "%s, %s, seed %d".formatted(family.displayName(), workload.word(), seed);
        FaultScenarioRun.record(
                tally, name, run, Stream.of(DurableCase.values()).map(DurableCase::label));
    }

    @Override
    protected boolean meetsCriterion(RowTally tally) {
        return tally.of(RUNS) >= RUNS_REQUIRED
                && Stream.of(DurableCase.values()).allMatch(each -> tally.of(each.label()) > 0);
    }

    @Override
    public String summary(Map<String, Long> counts) {
        return "%,d seeds: %,d starts from stored state, %,d of them without an unflushed tail; %,d lost states rebuilt; %,d writes"
                .formatted(
                        counts.getOrDefault(RUNS, 0L),
                        count(counts, DurableCase.STARTED_FROM_STORED_STATE),
                        count(counts, DurableCase.STARTED_WITHOUT_UNFLUSHED_TAIL),
                        count(counts, DurableCase.LOST_STATE_REBUILT_FROM_SNAPSHOT)
                                + count(counts, DurableCase.LOST_STATE_REBUILT_FROM_LOG),
                        counts.getOrDefault(FaultScenarioRun.WRITES, 0L));
    }

    private static long count(Map<String, Long> counts, DurableCase reached) {
        return counts.getOrDefault(reached.label(), 0L);
    }
}
