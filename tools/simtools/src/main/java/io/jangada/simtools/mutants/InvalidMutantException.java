package io.jangada.simtools.mutants;

/**
 * Thrown when a mutant is malformed, does not match the current sources or does not compile. The
 * message names the mutant and the reason.
 */
public final class InvalidMutantException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidMutantException(String message) {
        super(message);
    }
}
