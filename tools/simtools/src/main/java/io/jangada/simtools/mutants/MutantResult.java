package io.jangada.simtools.mutants;

import java.util.List;

/**
 * The result of running one mutant, or the unmutated code.
 *
 * @param id the mutant's id, or {@link #UNMUTATED} for the unmutated code
 * @param title the mutant's title, or the engine and argument that the unmutated code ran with
 * @param expected the invariants that were expected to catch the mutant
 */
public record MutantResult(String id, String title, String expected, MutantVerdict verdict) {
    /** The id of the unmutated code. A violation in it is a false alarm. */
    public static final String UNMUTATED = "none";

    /** Returns whether a mutant was killed, or the unmutated code passed. */
    public boolean isSuccess() {
        return switch (verdict) {
            case MutantVerdict.Killed ignored -> !id.equals(UNMUTATED);
            case MutantVerdict.Survived ignored -> id.equals(UNMUTATED);

            case MutantVerdict.Broken ignored -> false;
        };
    }

    /** Returns whether the mutant was killed by an invariant other than the expected ones. */
    public boolean hasUnexpectedKiller() {
        return verdict instanceof MutantVerdict.Killed killed
                && !List.of(expected.split(", ", -1)).contains(killed.invariant());
    }
}
