package io.jangada.playground.scene;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.ClusterSettings;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.playground.timeline.PlaybackTimeline;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

final class RunTest {
    private static final ClusterSettings SETTINGS = new ClusterSettings(7, 5, 8, 0);
    private static final Pattern WRITE_OUTCOME =
            Pattern.compile(
                    "is written|refuses the write|overwritten its entry|has timed out|is cut"
                            + " short");

    private static Run randomRun(int seed) {
        Random random = new Random(seed);
        List<Action.Type> types =
                new ArrayList<>(EnumSet.range(Action.Type.STOP, Action.Type.SET_VOTERS));
        types.addAll(
                List.of(
                        Action.Type.WRITE,
                        Action.Type.WRITE,
                        Action.Type.RESTART,
                        Action.Type.RESTART,
                        Action.Type.RESTART,
                        Action.Type.RECONNECT));
        List<Action> actions = new ArrayList<>();
        for (long at = 0; at < 8_000_000; at += random.nextInt(3) * (long) random.nextInt(60_000)) {
            Action.Type type = types.get(random.nextInt(types.size()));
            boolean isSet =
                    type == Action.Type.PARTITION
                            || type == Action.Type.RECONNECT
                            || type == Action.Type.SET_VOTERS;
            actions.add(new Action(at, type, random.nextInt(isSet ? 256 : 9)));
        }
        return new Run(
                null,
                new ClusterSettings(seed, 1 + seed % 7, 1 + random.nextInt(40), seed % 3 * 5),
                actions);
    }

    @Test
    void randomActionsViolateNoInvariant() {
        for (int seed = 0; seed < Sampling.count(75, 300); seed++) {
            assertThat(Moment.of(randomRun(seed), 8_000_000).frame().violation())
                    .as("seed %d", seed)
                    .isNull();
        }
    }

    @Test
    void runIsDeterministicAndIndependentOfTheWindow() {
        assertThat(randomRun(4).window(2_000_000)).isEqualTo(randomRun(4).window(2_000_000));
        assertThat(randomRun(4).window(2_000_000).messages())
                .isNotEmpty()
                .isNotEqualTo(randomRun(11).window(2_000_000).messages());
        assertThat(randomRun(4).window(1_500_000).events())
                .filteredOn(event -> event.at() >= 2_000_000)
                .isNotEmpty()
                .isSubsetOf(randomRun(4).window(2_000_000).events());
    }

    /** If this fails, existing links give other runs: raise {@link Run#VERSION}. */
    @Test
    void linksKeepTheirMeaning() {
        List<Long> arrivals =
                randomRun(4).window(7_000_000).messages().stream()
                        .map(message -> message.id() * 31 + message.arrivesAt())
                        .toList();
        // An enum's hash code differs between runs, so the scenes are hashed as text.
        List<String> scenes = Scenes.all().stream().map(RunTest::script).toList();
        assertThat(Run.VERSION + ":" + arrivals.hashCode() + ":" + scenes.hashCode())
                .isEqualTo("2:-528655947:-1891609988");
    }

    /** Returns all that a link depends on in a scene, which excludes the narration. */
    private static String script(GuidedScene scene) {
        List<Long> stepTimes = scene.steps().stream().map(GuidedScene.Step::at).toList();
        return List.of(scene.id(), scene.settings(), scene.preset(), scene.actions(), stepTimes)
                .toString();
    }

    /**
     * Just before the first action of this scene, S1 leads five voters and has committed entry 1.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "STOP | 1 | appends a no-op as entry 2",
                "STOP      | 1 | S2 does not wait for its timer",
                "POWER_OFF | 1 | appends a no-op as entry 2",
                "RESTART | 1 | becomes the leader of term 2",
                "TIME_OUT | 2 | S2 gives up its campaign",
                "WRITE | 3 | S3 tells the client that x=1 is written",
                "READ | 3 | S3 responds to the read: x=0",
                "SNAPSHOT | 2 | S2 compacts its log up to entry 1",
                "TOGGLE_SLOW_DISK | 2 | ten times slower",
                "TRANSFER | 4 | S4 becomes the leader of term 2",
                "DROP | 1 | not in flight",
                "PARTITION | 3 | S1 steps down",
                "RECONNECT | 31 | The network heals",
                "ADD_LEARNER | 0 | learners S6",
                "PROMOTE | 2 | S2 is not a learner",
                "REMOVE | 1 | becomes the leader of term 2",
                "SET_VOTERS | 7 | and new voters S1, S2, S3",
                "STOP | 99 | There is no server 99"
            })
    void actionForksTheSceneAndTakesEffect(Action.Type type, long target, String event) {
        Run run =
                new Run(
                        Scenes.byId("snapshot"),
                        SETTINGS,
                        List.of(new Action(259_799, type, target)));
        assertThat(Moment.of(run, 2_000_000).events())
                .anyMatch(text -> text.contains(event))
                .noneMatch(text -> text.contains("x=4"));
    }

    @Test
    void overwrittenWriteFails() {
        List<Action> actions =
                List.of(
                        new Action(259_799, Action.Type.PARTITION, 1),
                        new Action(259_799, Action.Type.WRITE, 1),
                        new Action(259_799, Action.Type.WRITE, 1),
                        new Action(1_000_000, Action.Type.RECONNECT, 31));
        assertThat(
                        Moment.of(new Run(Scenes.byId("snapshot"), SETTINGS, actions), 2_000_000)
                                .events())
                .filteredOn(text -> text.contains("overwritten its entry"))
                .hasSize(2);
    }

    @Test
    void everyWriteGetsOneOutcome() {
        Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < 20; seed++) {
            Run run = randomRun(seed);
            List<String> events = new ArrayList<>();
            for (long from = 0; from < 11_000_000; ) {
                PlaybackTimeline window = run.window(from);
                long start = from;
                window.events().stream()
                        .filter(event -> event.at() >= start)
                        .forEach(event -> events.add(event.text()));
                from = window.until();
            }
            long asked = events.stream().filter(text -> text.contains(" to write x=")).count();
            List<String> ended =
                    events.stream()
                            .map(WRITE_OUTCOME::matcher)
                            .filter(Matcher::find)
                            .map(Matcher::group)
                            .toList();
            assertThat(ended).as("seed %d", seed).hasSize((int) asked);
            outcomes.addAll(ended);
        }
        assertThat(outcomes)
                .contains("is written", "refuses the write", "has timed out", "is cut short");
    }

    @Test
    void newServerDoesNotBridgeAPartition() {
        Run run =
                new Run(
                        Scenes.byId("pre-vote"),
                        SETTINGS,
                        List.of(new Action(300_000, Action.Type.ADD_LEARNER, 0)));
        assertThat(Moment.of(run, 300_000).frame().cutLinks())
                .contains(List.of("S4", "S6"))
                .hasSize(5);
    }

    @Test
    void oracleCountsItsChecks() {
        assertThat(Moment.of(new Run(null, SETTINGS, List.of()), 0).frame().comparisons())
                .containsExactly(0L, 0L, 0L, 0L, 0L);
        GuidedScene scene = Scenes.byId("no-op");
        List<Long> counts =
                Moment.of(new Run(scene, SETTINGS, List.of()), 600_000).frame().comparisons();
        assertThat(counts).startsWith(2L, 1L).allMatch(count -> count > 0);
    }

    @Test
    void violationReachesTheTimeline() {
        SimulatedCluster.Preset impossible =
                new SimulatedCluster.Preset(64, List.of(), List.of(List.of(1, 3), List.of(2, 3)));
        GuidedScene scene =
                new GuidedScene("impossible", "", SETTINGS, impossible, List.of(), List.of());
        assertThat(
                        String.valueOf(
                                Moment.of(new Run(scene, SETTINGS, List.of()), 0)
                                        .frame()
                                        .violation()))
                .startsWith("I3: ");
    }

    @Test
    void rejectsWhatExceedsALimit() {
        Action write = new Action(5, Action.Type.WRITE, 1);
        for (List<Action> actions :
                List.of(
                        Collections.nCopies(Run.ACTIONS_MAX + 1, write),
                        List.of(write, new Action(4, Action.Type.WRITE, 1)),
                        List.of(new Action(Run.LENGTH_MICROS, Action.Type.WRITE, 1)),
                        List.of(new Action(0, Action.Type.FIX_TIMEOUT, 1)))) {
            assertThatIllegalArgumentException().isThrownBy(() -> new Run(null, SETTINGS, actions));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> new ClusterSettings(1, 8, 8, 0));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Run(null, SETTINGS, List.of()).window(Run.LENGTH_MICROS));
    }
}
