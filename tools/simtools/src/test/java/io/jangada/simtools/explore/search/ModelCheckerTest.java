package io.jangada.simtools.explore.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.sim.check.Violation;
import io.jangada.simtools.explore.ModelCheckerEntryPoint;
import io.jangada.simtools.explore.ModelSizes;
import io.jangada.simtools.explore.model.ClusterModelState;
import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.PackedEntry;
import io.jangada.simtools.explore.model.Reductions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Explores small models completely, and checks that the reductions do not change the results. */
@Tag("long")
final class ModelCheckerTest {
    private static final int SWITCHES = 9;

    /** This reduction adds moves as well as removing some. */
    private static final int HEARSAY = 6;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "servers=1 terms=2 entries=2 crashes=2",
                "servers=3 terms=1 entries=1",
                "servers=2 terms=2 entries=1 crashes=1",
                "servers=3 terms=2 entries=0 crashes=1",
                "feature=membership terms=2 crashes=1 requests=1",
                "feature=snapshot crashes=1 requests=1",
                "feature=snapshot entries=1 requests=1",
                "feature=read terms=2 heartbeats=1 requests=1",
                "feature=failover terms=2 heartbeats=1 requests=2",
                "feature=readmission terms=2 heartbeats=1",
                "feature=repair entries=1 requests=2",
                "feature=repair terms=2 requests=1",
                "feature=founding requests=1",
                "feature=quiescence entries=1 crashes=1 requests=1",
                "feature=quiescence duplicates=1 heartbeats=2 requests=2",
                "feature=quiescence terms=2 requests=2",
                "feature=transfer terms=2 requests=2",
                "feature=promotion requests=2",
                "feature=promotion terms=2 requests=1",
                "feature=suspect requests=1",
            })
    void stateCountMatchesRecordedOne(String text) {
        ModelBounds bounds = ModelBounds.parse(text);
        ModelCheckResult outcome = explored(bounds, Reductions.ALL);
        assertClean(outcome, bounds, Reductions.ALL);
        assertThat(ModelSizes.builtIn().states(bounds))
                .isEqualTo(OptionalLong.of(outcome.states()));
    }

    @Test
    void disablingOneReductionKeepsVerdict() {
        ModelBounds bounds = ModelBounds.parse("servers=2 terms=1 entries=0 crashes=1");
        long least = explored(bounds, Reductions.ALL).states();
        for (int left = 0; left < SWITCHES; left++) {
            Reductions reductions = allBut(left);
            ModelCheckResult outcome = explored(bounds, reductions);
            assertClean(outcome, bounds, reductions);
            if (left != HEARSAY) {
                assertThat(outcome.states()).as("%s", reductions).isGreaterThanOrEqualTo(least);
            }
        }
    }

    @Test
    void disablingAllReductionsKeepsVerdict() {
        ModelBounds bounds = ModelBounds.parse("servers=2 terms=1 entries=0");
        assertClean(explored(bounds, Reductions.NONE), bounds, Reductions.NONE);
    }

    /** Making independent moves in the other order finds no additional state. */
    @Test
    void independenceReductionLosesNoState() {
        for (String text :
                new String[] {
                    "feature=membership terms=2 requests=1",
                    "feature=snapshot crashes=1 requests=1",
                    "feature=read entries=1 heartbeats=1 requests=1",
                    "feature=quiescence entries=1 crashes=1 requests=1",
                    "feature=failover terms=2 heartbeats=1 requests=1",
                    "feature=repair entries=1 requests=2",
                    "feature=transfer terms=2 requests=1",
                    "feature=promotion requests=2",
                    "feature=suspect requests=1",
                    "servers=3 terms=1 entries=1 duplicates=1",
                    "servers=2 terms=2 entries=1 crashes=1"
                }) {
            ModelBounds bounds = ModelBounds.parse(text);
            ModelCheckResult all = explored(bounds, Reductions.ALL);
            ModelCheckResult both = explored(bounds, allBut(1));
            assertThat(all.states()).as(text).isEqualTo(both.states());
            assertThat(all.transitions()).isLessThan(both.transitions());
        }
    }

    /**
     * The reductions lose no reachable combination of logs, disks, commit indexes and leaders.
     * States with a pending hard state are not compared.
     */
    @ParameterizedTest
    @ValueSource(strings = {"servers=2 terms=1 entries=0 crashes=1", "servers=2 terms=1 entries=1"})
    void reductionsLoseNoReachableServerStates(String text) {
        ModelBounds bounds = ModelBounds.parse(text);
        Reductions few = new Reductions(true, true, false, false, true, false, false, false, false);
        Set<String> reduced = results(bounds, Reductions.ALL);
        Set<String> whole = results(bounds, few);
        assertThat(whole).hasSizeGreaterThan(10);
        assertThat(reduced).containsAll(whole);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "feature=membership requests=1",
                "feature=snapshot requests=1",
                "feature=repair entries=1 requests=1"
            })
    void reductionsLoseNoServerStatesOfFeature(String text) {
        ModelBounds bounds = ModelBounds.parse(text);
        Reductions few = Reductions.ALL.without("dead").without("idle").without("prompt");
        assertThat(results(bounds, Reductions.ALL))
                .hasSizeGreaterThan(2)
                .containsAll(results(bounds, few));
    }

    @Test
    void listsMovesOfFeatureWithResultingStates() {
        ModelBounds bounds = ModelBounds.parse("feature=read terms=2");
        var builder = new CounterexampleBuilder(new ServerTransitions(bounds, Reductions.ALL));
        builder.replay(new int[] {1}, 1, List.of());
        assertThat(String.join("\n", builder.format(new Violation("I18", ""))))
                .containsSubsequence(
                        "1 LEADER term 1",
                        "STEP_DOWN at 1",
                        "1 FOLLOWER",
                        "ELAPSE at 1",
                        "1 CANDIDATE term 2");
    }

    @Test
    void stoppedSearchIsNotExhausted() {
        ModelCheckResult outcome =
                new ModelChecker(ModelBounds.parse("servers=3 terms=1 entries=1"), Reductions.ALL)
                        .run((_, _, _, _) -> false);
        assertThat(outcome.exhausted()).isFalse();
        assertThat(
                        outcome.missingMoveKinds(
                                ModelBounds.parse("servers=3 terms=1 entries=1"), Reductions.ALL))
                .contains(MoveKind.FORCE, MoveKind.PROPOSE);
    }

    @Test
    void entryPointAcceptsDepthLimitAndDisabledReductions() {
        assertThat(ModelCheckerEntryPoint.run("servers=3 terms=2 crashes=1 no-dead moves=4"))
                .isNull();
        assertThat(ModelCheckerEntryPoint.run("no-dead no-hearsay servers=2 terms=1 crashes=1"))
                .isNull();
        assertThatThrownBy(() -> ModelCheckerEntryPoint.run("servers=3 no-sense"))
                .hasMessage("no such reduction: sense");
        assertThatThrownBy(() -> ModelCheckerEntryPoint.run("servers=3 mothers=3"))
                .hasMessageContaining("not a bound");
    }

    @Test
    void disablesReductionsByName() {
        assertThat(Reductions.ALL.without("dead")).isEqualTo(allBut(2));
        Reductions none = Reductions.ALL;
        for (String name :
                "symmetry independence dead idle silence promises hearsay votes prompt"
                        .split(" ", -1)) {
            none = none.without(name);
        }
        assertThat(none).isEqualTo(Reductions.NONE);
    }

    @Test
    void entryPointFindsNoViolationInRealCore() {
        assertThat(ModelCheckerEntryPoint.run("servers=3 terms=1 entries=0 crashes=1")).isNull();
    }

    private static Reductions allBut(int left) {
        boolean[] on = new boolean[SWITCHES];
        Arrays.fill(on, true);
        on[left] = false;
        return new Reductions(on[0], on[1], on[2], on[3], on[4], on[5], on[6], on[7], on[8]);
    }

    private static ModelCheckResult explored(ModelBounds bounds, Reductions reductions) {
        return new ModelChecker(bounds, reductions).run((_, _, _, _) -> true);
    }

    private static Set<String> results(ModelBounds bounds, Reductions reductions) {
        Set<String> results = new TreeSet<>();
        ModelChecker explorer = new ModelChecker(bounds, reductions);
        explorer.observeStates(world -> {
            if (Arrays.stream(world.servers()).skip(1).noneMatch(each -> each.canSave)) {
                results.add(result(world));
            }
        });
        assertThat(explorer.run((_, _, _, _) -> true).exhausted()).isTrue();
        return results;
    }

    /** Omits server ids, because symmetric states count as one. */
    private static String result(ClusterModelState world) {
        return Arrays.stream(world.servers())
                .skip(1)
                .map(each ->
                        "%d %b %s %d %s"
                                .formatted(
                                        each.term,
                                        each.isLeader(),
                                        PackedEntry.format(each.log),
                                        each.commit,
                                        PackedEntry.format(each.disk.log())))
                .sorted()
                .collect(Collectors.joining(" | "));
    }

    private static void assertClean(
            ModelCheckResult outcome, ModelBounds bounds, Reductions reductions) {
        assertThat(outcome.violatedInvariant()).as("%s", outcome).isNull();
        assertThat(outcome.exhausted()).isTrue();
        assertThat(outcome.missingMoveKinds(bounds, reductions)).isEmpty();
        assertThat(outcome.missedGoals()).isEmpty();
        assertThat(outcome.recoveryChecks()).isPositive();
    }
}
