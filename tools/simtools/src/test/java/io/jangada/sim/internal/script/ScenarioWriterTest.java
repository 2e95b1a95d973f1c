package io.jangada.sim.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Sizes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.simtools.load.KeyValueLoad;
import io.jangada.simtools.mutants.InvalidMutantException;
import io.jangada.simtools.mutants.Mutant;
import io.jangada.simtools.mutants.MutantCatalogue;
import io.jangada.simtools.mutants.MutantCompiler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a printed failure scenario runs in the raft module's scenario runner and fails there
 * too.
 */
@Tag("long")
final class ScenarioWriterTest {
    private static final Path ROOT = Path.of("../..");
    private static final int FEW_DOZEN = 40;

    @TempDir static Path folder;

    private static @Nullable RaftScenarioRunner made;

    private static RaftScenarioRunner runner() throws IOException {
        RaftScenarioRunner runner = made == null ? new RaftScenarioRunner(folder) : made;
        made = runner;
        return runner;
    }

    @AfterAll
    static void close() throws IOException {
        if (made != null) {
            made.close();
        }
    }

    private static Mutant mutant(String id) throws IOException, InvalidMutantException {
        return MutantCatalogue.read(ROOT).stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static List<String> invoke(ClassLoader loader, String type, String name, Object... with)
            throws ReflectiveOperationException {
        Class<?>[] types =
                with.length == 1
                        ? new Class<?>[] {String.class}
                        : new Class<?>[] {String.class, long.class};
        Object lines = loader.loadClass(type).getMethod(name, types).invoke(null, with);
        return ((List<?>) lines).stream().map(String::valueOf).toList();
    }

    @Test
    void failingSeedYieldsScenarioThatReproducesOnMutatedCore()
            throws IOException, InvalidMutantException, ReflectiveOperationException {
        RaftScenarioRunner runner = runner();
        try (MutantCompiler compiler =
                new MutantCompiler(ROOT, System.getProperty("java.class.path"))) {
            Path classes = compiler.compile(mutant("M2"));
            try (URLClassLoader loader = compiler.loader(classes)) {
                List<String> printed =
                        invoke(
                                loader,
                                io.jangada.simtools.FailureReport.class.getName(),
                                "of",
                                "mix key-value variant=none",
                                1L);
                List<String> scenario = RaftScenarioRunner.scenario(printed);

                assertThat(RaftScenarioRunner.commands(scenario)).hasSizeBetween(10, FEW_DOZEN);
                assertThat(scenario.getFirst()).startsWith("# I8: ").contains(" committed entry ");
                assertThat(runner.rerun(scenario, classes)).isEqualTo(scenario);
                assertThat(runner.rerun(scenario, null)).isNotEqualTo(scenario);
                assertThat(last(scenario, "commit ")).contains("commit ");
                assertThat(commits(runner.rerun(scenario, null))).isEqualTo(commits(scenario) - 1);
                assertThat(RaftScenarioRunner.diagram(printed).getLast()).contains("! ", "I8: ");
            }
        }
    }

    @Test
    void everyMessageOfShippedMembersIsMatchedWithItsSender() {
        Scene scene = SceneGenerator.scene(Family.CALM, 1, 2_000_000_000L);
        ScriptRecorder recorder = new ScriptRecorder(scene.setup().members(), scene.setup().core());
        assertThat(KeyValueLoad.world(scene).withWitness(recorder).run().violation()).isNull();
        assertThat(recorder.executedSteps())
                .filteredOn(each -> each.step() instanceof ScriptStep.Deliver)
                .isNotEmpty()
                .noneMatch(each -> each.sent().equals("?"));
    }

    private static String last(List<String> lines, String what) {
        return lines.stream().filter(line -> line.contains(what)).toList().getLast();
    }

    private static long commits(List<String> scenario) {
        return scenario.stream().filter(line -> line.matches(" {2}\\d: commit \\d+")).count();
    }

    /**
     * This violation is found during the recovery check, so the scenario needs the recovery steps.
     */
    @Test
    void modelCheckerCounterexampleYieldsScenario()
            throws IOException, InvalidMutantException, ReflectiveOperationException {
        RaftScenarioRunner runner = runner();
        try (MutantCompiler compiler =
                new MutantCompiler(ROOT, System.getProperty("java.class.path"))) {
            Path classes = compiler.compile(mutant("M5"));
            try (URLClassLoader loader = compiler.loader(classes)) {
                List<String> printed =
                        invoke(
                                loader,
                                io.jangada.simtools.explore.ModelCheckerEntryPoint.class.getName(),
                                "trace",
                                "servers=3 terms=1 entries=1 duplicates=1");
                List<String> scenario = RaftScenarioRunner.scenario(printed);

                assertThat(scenario).contains("stops: a committed entry must not be overwritten");
                assertThat(RaftScenarioRunner.commands(scenario)).hasSizeLessThan(FEW_DOZEN);
                assertThat(runner.rerun(scenario, classes)).isEqualTo(scenario);
                assertThat(runner.rerun(scenario, null))
                        .noneMatch(line -> line.startsWith("stops"));
                assertThat(RaftScenarioRunner.diagram(printed)).isNotEmpty();
            }
        }
    }

    /** Both runners must format every kind of step identically. */
    @Test
    void randomScriptsMatchRaftScenarioRunner() throws IOException, ReflectiveOperationException {
        RaftScenarioRunner runner = runner();
        StringBuilder all = new StringBuilder();
        for (int number = 1; number <= 60; number++) {
            ScriptRun run = new RandomScript(KeyedRandom.of(number, "any", 0)).script().run();
            List<String> scenario = ScenarioWriter.lines(run);
            assertThat(run.violation()).isNull();
            assertThat(runner.rerun(scenario, null)).as("%d", number).isEqualTo(scenario);
            scenario.forEach(all::append);
        }
        assertThat(all)
                .contains("> copy ", "> save ", "> force ", "> reboot ", " saves ", " entries ")
                .contains("> settings ", "> campaign ", "> hear ", "suspect", "LEADER", "commit 5");
    }

    /** Generates random steps, mostly deliveries so that the cluster makes progress. */
    private static final class RandomScript {
        private final Choice choice;
        private final List<ScriptStep> steps = new ArrayList<>();

        RandomScript(Choice choice) {
            this.choice = choice;
        }

        private ServerId any(int servers) {
            return new ServerId(1 + choice.below(servers));
        }

        StepScript script() {
            int servers = 1 + choice.below(5);
            boolean prompt = choice.happens(0.3);
            Settings settings =
                    choice.happens(0.7)
                            ? StepScript.DEFAULT_SETTINGS
                            : new Settings(
                                    StepScript.DEFAULT_SETTINGS.electionTimeoutMin(),
                                    StepScript.DEFAULT_SETTINGS.heartbeat(),
                                    300,
                                    2,
                                    2,
                                    500,
                                    900,
                                    4,
                                    3);
            for (int i = 0; i < 40; i++) {
                // Replay the script to learn what has been sent; that is fast enough.
                StepScript soFar = new StepScript(servers, settings, prompt, List.copyOf(steps));
                List<SentMessage> sent = soFar.run().sentMessages();
                if (!sent.isEmpty() && choice.happens(0.7)) {
                    int newest = Math.min(sent.size(), 12);
                    SentMessage letter = sent.get(sent.size() - 1 - choice.below(newest));
                    steps.add(new ScriptStep.Deliver(letter.from, letter.to, letter.message, -1));
                } else {
                    steps.add(localStep(any(servers), any(servers), servers));
                }
            }
            return new StepScript(servers, settings, prompt, steps);
        }

        private ScriptStep localStep(ServerId at, ServerId other, int servers) {
            return switch (choice.below(14)) {
                case 0, 1 -> servers > 1 ? new ScriptStep.Campaign(at) : new ScriptStep.Elapse(at);
                case 2 -> new ScriptStep.Elapse(at);
                case 3 -> new ScriptStep.Silence(at);
                case 4 -> new ScriptStep.Heartbeat(at);
                case 5 -> new ScriptStep.QuorumSilent(at);
                case 6 -> new ScriptStep.Lost(at, other);
                case 7 -> new ScriptStep.Propose(at, Sizes.of(1 + choice.below(200), 7));
                case 8 -> new ScriptStep.Read(at, 1 + choice.below(9));
                case 9 -> new ScriptStep.Transfer(at, other);
                case 10 ->
                        servers > 1
                                ? new ScriptStep.Hear(at, choice.below(4))
                                : new ScriptStep.Elapse(at);
                case 11 -> new ScriptStep.Save(at, 1 + choice.below(2));
                case 12 -> new ScriptStep.Force(at, 1 + choice.below(2));
                default ->
                        new ScriptStep.Reboot(
                                at, choice.below(3), choice.below(3), choice.happens(0.2) ? 1 : 0);
            };
        }
    }
}
