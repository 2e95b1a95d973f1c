package io.jangada.simtools.explore.search;

import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.Reductions;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The result of a run of the model checker.
 *
 * @param states number of distinct states found
 * @param transitions number of moves made
 * @param moves number of moves of each kind
 * @param depth depth that the search reached, in moves
 * @param recoveryChecks number of states from which recovery was checked
 * @param exhausted whether every reachable state was explored
 * @param violatedInvariant the violated invariant, or null
 * @param description description of the violation; empty if there is none
 * @param length number of moves in the shortest path to the violation; 0 if there is none
 * @param counterexample formats that path, followed by the recovery steps if recovery failed
 * @param missedGoals the goals of the feature that no move reached
 */
public record ModelCheckResult(
        long states,
        long transitions,
        Map<MoveKind, Long> moves,
        int depth,
        long recoveryChecks,
        boolean exhausted,
        @Nullable String violatedInvariant,
        String description,
        int length,
        Supplier<List<String>> counterexample,
        List<String> missedGoals) {
    /** Formats the counterexample; empty if there is no violation. */
    public List<String> trace() {
        return counterexample.get();
    }

    /** Returns the kinds of move that the bounds allow but that were never made. */
    public List<MoveKind> missingMoveKinds(ModelBounds bounds, Reductions reductions) {
        return moves.entrySet().stream()
                .filter(entry -> entry.getValue() == 0)
                .map(Map.Entry::getKey)
                .filter(kind -> kind.isExpected(bounds, reductions))
                .toList();
    }
}
