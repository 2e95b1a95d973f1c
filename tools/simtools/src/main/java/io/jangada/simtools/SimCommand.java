package io.jangada.simtools;

import static io.jangada.simtools.Main.print;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.gson.Gson;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.internal.script.FailureTrace;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.MinimumActivity;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.World;
import io.jangada.simtools.mutants.MutantRunner;
import io.jangada.simtools.seed.RunPlan;
import io.jangada.simtools.seed.SavedSeed;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.SeedSelection;
import io.jangada.simtools.seed.WorkloadKind;
import io.jangada.simtools.subsystem.Subsystem;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The {@code sim} command: runs simulator seeds and shrinks the first one that fails. */
@Command(
        name = "sim",
        mixinStandardHelpOptions = true,
        description = {
            "Simulates whole clusters deterministically, on virtual time.",
            "The members run the production code. One seed determines the disks, network,",
            "clocks, clients and faults of a run. The invariants are checked after every",
            "event, and the cluster must recover once the faults end. In a series of the",
            "mix, every eleventh seed also runs one of the subsystems below."
        },
        footer = {
            "",
            "Examples:",
            "  jangada sim --seeds 1000                 run a mix of all fault families",
            "  jangada sim --seed 17 --trace            replay one seed, print every event",
            "  jangada sim --family power --minutes 10",
            "  jangada sim --family crash --workload database",
            "  jangada sim --file tools/simtools/src/test/resources/seeds.txt",
            "  jangada sim --seeds 10000 --resume       continue an interrupted run",
            "  jangada sim --mutants                    try up to 2,000 seeds on each mutant",
            "  jangada sim --mutant M2,X3 --seeds 50",
            "  jangada sim --mutant M2 --seed 1         show the failure report for a mutant",
            "",
            "Exit status: 0 if all checks pass, 1 if one fails or an argument is invalid."
        })
final class SimCommand implements Callable<Integer> {
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final int MUTANT_SEEDS = 2_000;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "Number of seeds to run (default: 100, or up to 2,000 for each mutant).")
    @Nullable Long seeds;

    @Option(names = "--from", paramLabel = "SEED", description = "First seed to run (default: 1).")
    long from = 1;

    @Option(names = "--seed", paramLabel = "SEED", description = "Run only this seed.")
    @Nullable Long seed;

    @Option(
            names = "--worlds",
            paramLabel = "VERSION",
            description =
                    "Version of the scenario generator that the seed belongs to. The command fails"
                        + " if this build has another version, where the seed would be a different"
                        + " run (default: no check).")
    @Nullable Integer generatorVersion;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Run the seeds listed in this file, one per line as FAMILY SEED.")
    @Nullable Path file;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description =
                    "Stop after this many minutes; with --mutants, the limit for each mutant"
                            + " (default: no limit).")
    @Nullable Double minutes;

    @Option(
            names = "--family",
            paramLabel = "NAME",
            completionCandidates = FamilyNames.class,
            description =
                    "Family of faults to inject (default: mix, which draws from several families)."
                            + " One of: ${COMPLETION-CANDIDATES}.")
    String family = "mix";

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            description =
                    "Run only this workload: key-value, database, rolling-upgrade (key-value while"
                        + " the members are upgraded one by one), disk-rollback (key-value while"
                        + " disks are wiped, rolled back and cloned), sessions (clients retry their"
                        + " writes in sessions), durable (sessions on a state machine that keeps"
                        + " its state on disk), durable-database or durable-sessions (database or"
                        + " sessions with the store on a storage engine),  repair (key-value while"
                        + " the logs of all members are damaged), consistency (members compare"
                        + " their stores, some of which diverge), hosts (three groups share each"
                        + " machine and its log), or timers (clients set timers while the wall"
                        + " clocks step). By default each seed of the mix runs the first two, every"
                        + " seventh of a series also hosts, and the other families run key-value.")
    @Nullable String workload;

    @Option(
            names = "--variant",
            paramLabel = "NAME",
            completionCandidates = VariantNames.class,
            description =
                    "The accident or mix of releases besides the family's faults (default: each"
                            + " seed draws one). One of: ${COMPLETION-CANDIDATES}.")
    @Nullable String variant;

    @Option(
            names = "--backup",
            description =
                    "Simulate the continuous backup and its operator instead, on a model of the"
                            + " replicated log.")
    boolean backup;

    @Option(
            names = "--release",
            description =
                    "Simulate a Helm release, its continuous backup and its operator instead, with"
                            + " real members.")
    boolean release;

    @Option(
            names = "--hosts",
            description =
                    "Simulate RaftHosts and an operator who creates, moves and deletes their groups"
                            + " instead.")
    boolean hosts;

    @Option(
            names = "--standby",
            description = "Simulate a standby cluster, its source and its promotion instead.")
    boolean standby;

    @Option(
            names = "--operator",
            description =
                    "Simulate an operator who restores, forces, clones, rolls back and wipes"
                            + " members, and clients that remember revisions, instead.")
    boolean operator;

    @Option(
            names = "--switchover",
            description = "Simulate two clusters and an operator who swaps their roles instead.")
    boolean switchover;

    @Option(
            names = "--locks",
            description = "Simulate clients that cancel and repeat their calls for a lock instead.")
    boolean locks;

    @Spec @Nullable CommandSpec spec;

    /** What one of the options above selects, or null for the cluster alone. */
    private @Nullable Subsystem subsystem;

    @Option(
            names = "--mutants",
            description =
                    "Run the mutants: insert each bug of tools/simtools/mutants into the code and"
                            + " check that an invariant catches it.")
    boolean mutants;

    @Option(
            names = "--mutant",
            paramLabel = "ID",
            split = ",",
            description = "Run only the mutants with these ids, such as M2,X3. Implies --mutants.")
    List<String> mutantIds = List.of();

    @Option(names = "--long", description = "Simulate ten minutes for each seed instead of one.")
    boolean longer;

    @Option(
            names = "--resume",
            description = "Continue an interrupted run that had the same options.")
    boolean resume;

    @Option(
            names = "--progress",
            paramLabel = "FILE",
            description = "Checkpoint file for --resume (default: a file in target/sim).")
    @Nullable Path checkpointFile;

    @Option(
            names = "--failure-file",
            paramLabel = "FILE",
            description =
                    "Where to save the steps of a failing seed for \"jangada playground\" (default:"
                            + " a file in target/sim).")
    @Nullable Path failureFile;

    @Option(names = "--trace", description = "Print every event. Requires --seed.")
    boolean trace;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of worker threads (default: one for each core).")
    int threads = Runtime.getRuntime().availableProcessors();

    /** Supplies the values of {@code --family} for the help text. */
    static final class FamilyNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(Family.values()).map(Family::displayName).iterator();
        }
    }

    /** Supplies the values of {@code --variant} for the help text. */
    static final class VariantNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Variant.words().iterator();
        }
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        SeedSelection chosen;
        try {
            chosen = select(Family.of(family));
            family = chosen.family().displayName();
        } catch (IllegalArgumentException unknown) {
            return Main.fail(String.valueOf(unknown.getMessage()));
        }
        if (trace && seed == null) {
            return Main.fail("--trace requires --seed");
        }
        if ((seeds != null && seeds < 1) || (minutes != null && minutes <= 0) || threads < 1) {
            return Main.fail("--seeds, --minutes and --threads must be positive");
        }
        String conflict = selectSubsystem();
        if (conflict != null) {
            return Main.fail(conflict);
        }
        if (subsystem != null && seed != null) {
            from = seed;
            seeds = 1L;
            return runMany(chosen);
        }
        boolean mutating = mutants || !mutantIds.isEmpty();
        if (workload != null && mutating) {
            return Main.fail("--workload cannot be combined with --mutants or --mutant");
        }
        if (variant != null && mutating) {
            return Main.fail("--variant cannot be combined with --mutants or --mutant");
        }
        if (variant != null && file != null) {
            return Main.fail("--variant cannot be combined with --file");
        }
        if (seed != null && mutantIds.size() == 1) {
            String id = mutantIds.getFirst();
            return MutantCommands.runSeed(id, seed, failureFile(id + "-" + seed));
        }
        if (mutating) {
            int each = (int) Math.min(Integer.MAX_VALUE, seeds == null ? MUTANT_SEEDS : seeds);
            long timeout = minutes == null ? Long.MAX_VALUE : (long) (minutes * 60 * SECOND_NANOS);
            var limits = new MutantRunner.SearchLimits(from, each, Math.max(1, timeout), true);
            return MutantCommands.runAll(mutantIds, limits, threads);
        }
        List<SavedSeed> saved;
        try {
            if (generatorVersion != null) {
                SavedSeed.requireGeneratorVersion(generatorVersion);
            }
            saved = file == null ? List.of() : SavedSeed.parse(Files.readAllLines(file));
        } catch (IllegalArgumentException unusable) {
            return Main.fail((file == null ? "" : file + ": ") + unusable.getMessage());
        } catch (NoSuchFileException missing) {
            return Main.fail("no such file: " + missing.getMessage());
        }
        if (file != null) {
            return runSaved(saved);
        }
        return seed == null ? runMany(chosen) : runOne(chosen, seed);
    }

    /** Sets {@link #subsystem}. Returns an error if another option does not go with it. */
    private @Nullable String selectSubsystem() {
        ParseResult parsed = requireNonNull(spec).commandLine().getParseResult();
        subsystem =
                Stream.of(Subsystem.values())
                        .filter(each -> parsed.matchedOptionValue(each.option(), false))
                        .findFirst()
                        .orElse(null);
        for (var option : parsed.matchedOptions()) {
            if (subsystem != null
                    && !option.longestName()
                            .matches(
                                    subsystem.option()
                                            + "|--(seeds?|from|threads|trace|minutes|resume|progress)")) {
                return subsystem.option() + " cannot be combined with " + option.longestName();
            }
        }
        return null;
    }

    private SeedSelection select(Family faults) {
        return new SeedSelection(
                faults,
                workload == null ? null : WorkloadKind.of(workload),
                variant == null ? null : Variant.of(variant));
    }

    private long lengthNanos() {
        return longer ? 10 * SeedRunner.FAULT_PHASE_NANOS : SeedRunner.FAULT_PHASE_NANOS;
    }

    /** Runs each seed listed in the file, and shrinks the first one that fails. */
    private int runSaved(List<SavedSeed> saved) {
        for (SavedSeed next : saved) {
            family = next.family().displayName();
            int exit = runOne(select(next.family()), next.seed());
            if (exit != 0) {
                return exit;
            }
        }
        return 0;
    }

    private int runOne(SeedSelection chosen, long number) {
        Scene scene = SceneGenerator.scene(chosen.family(), number, lengthNanos());
        for (RunPlan plan : chosen.plans(number)) {
            int exit = runOne(scene, plan);
            if (exit != 0) {
                return exit;
            }
        }
        return 0;
    }

    private int runOne(Scene scene, RunPlan plan) {
        ConfiguredWorld<?> world = plan.world(scene);
        if (trace) {
            print("running " + plan.options());
            world.withTrace(Main::print);
        }
        World.Run run = world.run();
        print(
                "seed %d%s: %,d events, %.1f simulated s, %d leaders, %,d writes acknowledged, trace %016x"
                        .formatted(
                                scene.seed(),
                                plan.workload() == WorkloadKind.DATABASE
                                        ? " (database workload)"
                                        : "",
                                run.events(),
                                run.nanos() / 1e9,
                                run.leaders(),
                                run.acknowledged(),
                                run.trace()));
        if (run.coverage().of(SimWorld.UNDECIDED) > 0) {
            return Main.fail(
                    "no invariant was violated, but the linearizability check of the client history"
                            + " was undecided");
        }
        return run.violation() == null ? 0 : reportFailure(scene, plan, run, run.violation());
    }

    private int runMany(SeedSelection chosen) throws InterruptedException, IOException {
        long last = seeds == null && minutes != null ? Long.MAX_VALUE : from + seedCount() - 1;
        long end =
                minutes == null
                        ? Long.MAX_VALUE
                        : System.nanoTime() + (long) (minutes * 60 * SECOND_NANOS);
        SeedCheckpoint checkpoint = checkpoint(last);
        SeedResultAggregator aggregator = new SeedResultAggregator(checkpoint, from);
        try {
            aggregator.begin(resume);
        } catch (IllegalArgumentException unfit) {
            return Main.fail(String.valueOf(unfit.getMessage()));
        }
        try (ParallelTasks<SeedResult> workers =
                new ParallelTasks<>(n -> run(chosen, n), aggregator.nextSeed(), last, threads)) {
            while (aggregator.nextSeed() <= last && System.nanoTime() < end) {
                SeedResult done = workers.next();
                List<RunPlan> plans = plans(chosen, done.scene().seed());
                World.Run latest = done.runs().getLast();
                if (latest.violation() != null) {
                    checkpoint.delete();
                    if (done.runs().size() > plans.size()) {
                        return Main.fail(
                                "seed %d: %s; sim %s --seed %1$d --trace replays it"
                                        .formatted(
                                                latest.seed(),
                                                latest.violation(),
                                                requireNonNull(subsystemOf(chosen, latest.seed()))
                                                        .option()));
                    }
                    RunPlan plan = plans.get(done.runs().size() - 1);
                    return reportFailure(done.scene(), plan, latest, latest.violation());
                }
                String missed =
                        plans.isEmpty() ? null : MinimumActivity.shortfall(done.runs().getFirst());
                if (missed != null) {
                    checkpoint.delete();
                    return Main.fail(missed);
                }
                aggregator.add(done);
            }
        }
        if (aggregator.nextSeed() <= last) {
            aggregator.save();
        } else {
            checkpoint.delete();
        }
        SeedStatistics statistics = aggregator.statistics();
        if (subsystem != null) {
            statistics.counterLines().forEach(Main::print);
            print("%,d seeds: no invariant violated".formatted(statistics.runs()));
            return 0;
        }
        int exit = report(statistics, (double) aggregator.elapsedNanos() / SECOND_NANOS);
        if (exit == 0) {
            exit =
                    CoverageChecks.checkCases(
                            statistics, chosen.family(), chosen.workloads().getLast());
        }
        if (exit == 0 && chosen.samplesHosts()) {
            exit = CoverageChecks.checkCases(statistics, chosen.family(), WorkloadKind.HOSTS);
        }
        return exit;
    }

    private SeedCheckpoint checkpoint(long last) throws IOException {
        String which = last == Long.MAX_VALUE ? "all" : String.valueOf(seedCount());
        String options =
                "--family %s --from %d --seeds %s%s"
                        .formatted(family, from, which, longer ? " --long" : "");
        String name = "%s-%d-%s%s.json".formatted(family, from, which, longer ? "-long" : "");
        if (workload != null) {
            options += " --workload " + workload;
            name = workload + "-" + name;
        }
        if (variant != null) {
            options += " --variant " + variant;
            name = "variant-" + variant + "-" + name;
        }
        if (subsystem != null) {
            options += " " + subsystem.option();
            name = subsystem.option().substring(2) + "-only-" + name;
        }
        String code = SeedCheckpoint.codeChecksum(System.getProperty("java.class.path"));
        return new SeedCheckpoint(
                requireNonNullElse(checkpointFile, outputFile(name)), code, options);
    }

    /**
     * The outcome of one seed.
     *
     * @param runs one for each of its plans and one for its subsystem, up to the first that failed
     * @param nanos how long the first run took
     */
    record SeedResult(Scene scene, List<World.Run> runs, long nanos) {}

    private List<RunPlan> plans(SeedSelection chosen, long number) {
        return subsystem == null ? chosen.plansInSeries(number) : List.of();
    }

    private @Nullable Subsystem subsystemOf(SeedSelection chosen, long number) {
        return subsystem == null && chosen.samplesHosts() ? Subsystem.sampledBy(number) : subsystem;
    }

    private SeedResult run(SeedSelection chosen, long number) {
        long started = System.nanoTime();
        Scene scene = SceneGenerator.scene(chosen.family(), number, lengthNanos());
        List<Supplier<World.Run>> worlds = new ArrayList<>();
        plans(chosen, number).forEach(plan -> worlds.add(() -> plan.world(scene).run()));
        Subsystem added = subsystemOf(chosen, number);
        if (added != null) {
            worlds.add(() -> added.run(number, trace ? Main::print : null));
        }
        List<World.Run> runs = new ArrayList<>(List.of(worlds.getFirst().get()));
        long nanos = System.nanoTime() - started;
        while (runs.size() < worlds.size() && runs.getLast().violation() == null) {
            runs.add(worlds.get(runs.size()).get());
        }
        return new SeedResult(scene, runs, nanos);
    }

    private long seedCount() {
        return seeds == null ? 100 : seeds;
    }

    private int report(SeedStatistics statistics, double seconds) {
        statistics.reportLines().forEach(Main::print);
        print("");
        print(
                "%,d seeds of family %s in %.1f s: no invariant violated"
                        .formatted(statistics.runs(), family, seconds));
        if (statistics.events() == 0 || statistics.checks() == 0) {
            return Main.fail(
                    "the run is inconclusive: no event was simulated or no invariant was checked");
        }
        return CoverageChecks.checkCoverage(statistics);
    }

    private int reportFailure(Scene scene, RunPlan plan, World.Run run, Violation violation) {
        print("");
        print("seed %d: %s".formatted(scene.seed(), violation));
        print(
                "to reproduce: ./jangada sim --family %s --seed %d%s --worlds %d %s"
                        .formatted(
                                family,
                                scene.seed(),
                                longer ? " --long" : "",
                                SceneGenerator.WORLDS,
                                plan.options()));
        List<FailureTrace> traces = new ArrayList<>();
        FailureReport.lines(scene, plan, run.nanos(), violation, traces::add).forEach(Main::print);
        Path saved =
                failureFile("%s-%d-%s".formatted(family, scene.seed(), plan.workload().word()));
        traces.forEach(steps -> save(steps, saved));
        return 1;
    }

    private Path failureFile(String name) {
        return requireNonNullElse(failureFile, outputFile("failure-" + name + ".json"));
    }

    private static Path outputFile(String name) {
        return Main.root().resolve("target/sim").resolve(name);
    }

    private static void save(FailureTrace steps, Path target) {
        print("");
        try {
            Files.createDirectories(target.toAbsolutePath().resolveSibling(""));
            Files.writeString(target, new Gson().toJson(steps));
            print("to step through it: ./jangada playground " + target);
        } catch (IOException failed) {
            print("cannot save the steps to %s: %s".formatted(target, failed));
        }
    }
}
