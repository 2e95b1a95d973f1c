package io.jangada.sim.check;

/**
 * A violation of an invariant, which fails the run.
 *
 * @param invariant the id of the invariant, such as {@code I8}, as listed in {@code
 *     docs/contributing/rules.md}
 * @param sentence a description of what happened
 */
public record Violation(String invariant, String sentence) {
    @Override
    public String toString() {
        return invariant + ": " + sentence;
    }
}
