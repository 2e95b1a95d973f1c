package io.jangada.node.internal.disk;

/**
 * Thrown when recovery finds corruption or a mismatch that forbids starting the member. The message
 * is the reason shown to the operator.
 */
public final class RecoveryException extends Exception {
    private static final long serialVersionUID = 1;

    public RecoveryException(String reason) {
        super(reason);
    }
}
