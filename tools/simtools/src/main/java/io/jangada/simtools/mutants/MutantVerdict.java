package io.jangada.simtools.mutants;

/** The outcome of running one mutant. */
public sealed interface MutantVerdict {
    /** How many seeds were run. */
    default long seeds() {
        return 0;
    }

    /**
     * An invariant caught the mutant.
     *
     * @param invariant the invariant that was violated
     * @param message the engine's full output
     * @param seeds number of seeds needed; 1 for an engine without seeds
     */
    record Killed(String invariant, String message, long seeds, long nanos)
            implements MutantVerdict {}

    /** No invariant caught the mutant in this many seeds. */
    record Survived(long seeds, long nanos) implements MutantVerdict {}

    /** The mutant could not be built, or the engine itself failed. This never counts as a kill. */
    record Broken(String message) implements MutantVerdict {}
}
