package io.jangada.simtools.explore;

import io.jangada.simtools.explore.model.ModelBounds;
import io.jangada.simtools.explore.model.Reductions;
import io.jangada.simtools.explore.search.ModelCheckResult;
import io.jangada.simtools.explore.search.ModelChecker;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs the model checker for mutation testing. It takes and returns only JDK types, so that it can
 * be called in the class loader of a mutant.
 */
public final class ModelCheckerEntryPoint {
    private static final String WITHOUT = "no-";
    private static final String MOVES = "moves=";

    private ModelCheckerEntryPoint() {}

    /**
     * Explores the model that {@code spec} describes: bounds as read by {@link ModelBounds#parse},
     * {@code no-NAME} to disable a reduction that assumes the rule under test, and {@code moves=N}
     * to limit the depth. Returns null if all invariants hold, otherwise the invariant, the number
     * of moves and a description.
     */
    public static @Nullable String run(String spec) {
        ModelCheckResult outcome = explore(spec);
        if (outcome.violatedInvariant() == null) {
            return null;
        }
        return "%s after %d moves: %s (%d states)"
                .formatted(
                        outcome.violatedInvariant(),
                        outcome.length(),
                        outcome.description(),
                        outcome.states());
    }

    /** Returns the report of the first violation, or an empty list if there is none. */
    public static List<String> trace(String spec) {
        return explore(spec).trace();
    }

    private static ModelCheckResult explore(String spec) {
        List<String> bounds = new ArrayList<>();
        Reductions reductions = Reductions.ALL;
        int moves = Integer.MAX_VALUE;
        for (String word : spec.strip().split(" +", -1)) {
            if (word.startsWith(WITHOUT)) {
                reductions = reductions.without(word.substring(WITHOUT.length()));
            } else if (word.startsWith(MOVES)) {
                moves = Integer.parseInt(word.substring(MOVES.length()));
            } else {
                bounds.add(word);
            }
        }
        int depthMax = moves;
        return new ModelChecker(ModelBounds.parse(String.join(" ", bounds)), reductions)
                .run((states, transitions, queued, depth) -> depth < depthMax);
    }
}
