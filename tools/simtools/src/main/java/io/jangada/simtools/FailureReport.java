package io.jangada.simtools;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.history.Wgl;
import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.script.FailureTrace;
import io.jangada.sim.internal.script.FailureTraceRecorder;
import io.jangada.sim.internal.script.ScriptRecorder;
import io.jangada.sim.internal.script.ScriptRun;
import io.jangada.sim.internal.script.ViolationReport;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.Fault;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.seed.RunPlan;
import io.jangada.simtools.seed.SceneShrinker;
import io.jangada.simtools.seed.SeedRunner;
import io.jangada.simtools.seed.SeedSelection;
import io.jangada.simtools.seed.WorkloadKind;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Shrinks a failing seed to a minimal failing run and formats the report of it. */
public final class FailureReport {
    private static final long SHRINK_TIMEOUT_NANOS = 300_000_000_000L;
    private static final long SCENARIO_TIMEOUT_NANOS = 120_000_000_000L;

    private FailureReport() {}

    /**
     * Runs one seed of a {@link SeedSelection} and returns its report, or an empty list if the seed
     * passes. Takes only JDK types, so that it can be called across class loaders.
     */
    public static List<String> of(String selection, long seed) {
        SeedSelection chosen = SeedSelection.parse(selection);
        Scene scene = SceneGenerator.scene(chosen.family(), seed, SeedRunner.FAULT_PHASE_NANOS);
        RunPlan plan = chosen.plans(seed).getFirst();
        World.Run run = plan.world(scene).run();
        return run.violation() == null
                ? List.of()
                : lines(scene, plan, run.nanos(), run.violation(), trace -> {});
    }

    /**
     * Shrinks a failed run and returns the lines of its report.
     *
     * @param failedAt simulated nanoseconds at which the run of {@code scene} hit {@code violation}
     * @param onTrace receives the steps of the shrunk run, for the playground
     */
    static List<String> lines(
            Scene scene,
            RunPlan plan,
            long failedAt,
            Violation violation,
            Consumer<FailureTrace> onTrace) {
        List<String> lines = new ArrayList<>();
        SceneShrinker.ShrinkResult shrunk =
                SceneShrinker.shrink(
                        smaller -> plan.world(smaller).run().violation(),
                        scene,
                        failedAt,
                        violation,
                        deadlineAfter(SHRINK_TIMEOUT_NANOS));
        Scene minimal = shrunk.scene();
        lines.add(
                "shrunk from %d faults to %d, with %d clients and %d members, in %d runs:"
                        .formatted(
                                scene.troubles().size(),
                                minimal.troubles().size(),
                                minimal.load().clients(),
                                minimal.setup().members(),
                                shrunk.runs()));
        for (Fault fault : minimal.troubles()) {
            lines.add("%12.6f ! %s".formatted(fault.at() / 1e9, fault));
        }
        ScriptRecorder recording =
                new ScriptRecorder(minimal.setup().members(), minimal.setup().core());
        KeyValueLoad clients = new KeyValueLoad(minimal.load());
        boolean hasHistory = plan.workload() == WorkloadKind.KEY_VALUE;
        ConfiguredWorld<?> world = hasHistory ? plan.world(minimal, clients) : plan.world(minimal);
        Violation again = world.withWitness(recording).run().violation();
        lines.add(String.valueOf(again));
        if (hasHistory) {
            lines.add(linearizability(clients));
        }
        if (again != null) {
            ScriptRun story =
                    ViolationReport.minimize(
                            recording, again, deadlineAfter(SCENARIO_TIMEOUT_NANOS));
            lines.addAll(
                    story == null
                            ? ViolationReport.lines(recording, again)
                            : ViolationReport.lines(story));
            String title = "Seed %d, %s workload".formatted(scene.seed(), plan.workload().word());
            onTrace.accept(
                    story == null
                            ? FailureTraceRecorder.ofWorld(
                                    title, plan.world(minimal), minimal.setup().core(), again)
                            : FailureTraceRecorder.ofScript(title, story, again));
        }
        return lines;
    }

    private static String linearizability(KeyValueLoad clients) {
        return switch (clients.search()) {
            case Wgl.Verdict.Linearizable ignored -> "the client history is linearizable";
            case Wgl.Verdict.Unknown(var steps) ->
                    "UNDECIDED: the linearizability check of the client history gave up after %,d steps"
                            .formatted(steps);
            case Wgl.Verdict.Not(var why) -> "the client history is not linearizable: " + why;
        };
    }

    private static BooleanSupplier deadlineAfter(long nanos) {
        long end = System.nanoTime() + nanos;
        return () -> System.nanoTime() > end;
    }
}
