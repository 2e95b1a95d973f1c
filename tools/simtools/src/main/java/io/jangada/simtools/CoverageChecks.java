package io.jangada.simtools;

import static io.jangada.simtools.Main.print;

import io.jangada.sim.internal.world.DurableCase;
import io.jangada.sim.internal.world.HostCase;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.load.ConsistencyCase;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.seed.WorkloadKind;

import java.util.List;
import java.util.stream.Stream;

/** Judges whether seeds that violated no invariant covered enough to count as evidence. */
final class CoverageChecks {
    private static final int SEEDS_TO_CHECK_FAULT_EFFECTS = 100;
    private static final int SEEDS_TO_REACH_CASES = 200;
    private static final int SEEDS_TO_REACH_RARE_CASES = 1_000;
    private static final int SEEDS_TO_REACH_ALL_PROBES = 10_000;

    /**
     * A run fails if it has more than one undecided history and more than one per this many seeds.
     */
    private static final int UNDECIDED_ONE_IN = 500;

    private CoverageChecks() {}

    /** Fails a run whose coverage is too low to be evidence, and returns the exit status. */
    static int checkCoverage(SeedStatistics statistics) {
        int exit = 0;
        int undecided = statistics.undecided();
        print("client histories with an undecided linearizability check: %d".formatted(undecided));
        if (undecided * UNDECIDED_ONE_IN > Math.max(statistics.runs(), UNDECIDED_ONE_IN)) {
            exit =
                    Main.fail(
                            undecided
                                    + " client histories have an undecided linearizability check,"
                                    + " which is too many");
        }
        if (statistics.runs() >= SEEDS_TO_CHECK_FAULT_EFFECTS
                && !statistics.ineffectiveFaults().isEmpty()) {
            exit = Main.fail(String.join("; ", statistics.ineffectiveFaults()));
        }
        List<String> unreached = statistics.unreachedProbes();
        printReached("coverage probes", CoverageProbeNames.ALL, unreached);
        List<String> missed =
                unreached.stream().filter(CoverageProbeNames.EXPECTED::contains).toList();
        if (statistics.runs() >= SEEDS_TO_REACH_ALL_PROBES && !missed.isEmpty()) {
            exit = Main.fail("no run reached " + String.join(", ", missed));
        }
        return exit;
    }

    /** Some cases need particular faults, so only the mix has to reach all of them. */
    static int checkCases(SeedStatistics statistics, Family family, WorkloadKind workload) {
        List<String> all = casesOf(workload);
        if (all.isEmpty()) {
            return 0;
        }
        String kind = workload.durableCases().isEmpty() ? workload.word() : "durable";
        int seedsMin =
                workload == WorkloadKind.DATABASE || workload == WorkloadKind.HOSTS
                        ? SEEDS_TO_REACH_RARE_CASES
                        : SEEDS_TO_REACH_CASES;
        List<String> unreached = statistics.unreached(all);
        printReached(kind + " cases", all, unreached);
        if (family == Family.MIX && statistics.runs() >= seedsMin && !unreached.isEmpty()) {
            return Main.fail("no run reached " + String.join(", ", unreached));
        }
        return 0;
    }

    private static void printReached(String what, List<String> all, List<String> unreached) {
        print("%s reached: %d of %d".formatted(what, all.size() - unreached.size(), all.size()));
    }

    private static List<String> casesOf(WorkloadKind workload) {
        return switch (workload) {
            case DATABASE -> DatabaseCase.labels();
            case HOSTS -> HostCase.labels();
            case CONSISTENCY ->
                    Stream.of(ConsistencyCase.values())
                            .filter(ConsistencyCase::isCommon)
                            .map(ConsistencyCase::label)
                            .toList();
            default -> workload.durableCases().stream().map(DurableCase::label).toList();
        };
    }
}
