package io.jangada.sim.internal.check;

import io.jangada.sim.check.Violation;

/** Ends a script at a violation. It is an error, so that the code under test does not catch it. */
public final class ViolationError extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String invariant;

    public ViolationError(String invariant, String sentence) {
        super(sentence);
        this.invariant = invariant;
    }

    public static void require(boolean condition, String invariant, String otherwise) {
        if (!condition) {
            throw new ViolationError(invariant, otherwise);
        }
    }

    public Violation violation() {
        return new Violation(invariant, String.valueOf(getMessage()));
    }
}
