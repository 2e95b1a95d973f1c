package io.jangada.cli.text;

/**
 * Thrown when a command fails for a reason that the user can act on. The message, in {@link
 * ByteText}, is printed after "Error: ".
 */
public final class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public CommandException(String message) {
        super(message, null, false, false);
    }
}
