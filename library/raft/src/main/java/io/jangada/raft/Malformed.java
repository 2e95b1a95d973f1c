package io.jangada.raft;

/**
 * Thrown when bytes cannot be decoded because they are truncated, corrupt or of an unsupported
 * version. The message names the problem in one line.
 */
public final class Malformed extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates an exception with the given message and no stack trace. */
    public Malformed(String message) {
        // Untrusted peers can provoke this exception, so it skips the costly stack trace.
        super(message, null, false, false);
    }

    /** Returns the message, which is never null. */
    public String what() {
        return String.valueOf(getMessage());
    }
}
