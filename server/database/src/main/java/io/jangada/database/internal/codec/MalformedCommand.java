package io.jangada.database.internal.codec;

/**
 * Thrown when a log entry cannot be decoded: a newer version wrote it, or it is corrupt. Do not
 * catch this exception: a member that cannot apply what the others apply must stop.
 */
public final class MalformedCommand extends RuntimeException {

    private static final long serialVersionUID = 1;

    public MalformedCommand(String what) {
        super("malformed command: " + what);
    }
}
