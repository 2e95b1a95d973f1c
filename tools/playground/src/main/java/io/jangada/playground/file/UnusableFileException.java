package io.jangada.playground.file;

/** Thrown for a file that the playground cannot show. The message is meant for the user. */
public final class UnusableFileException extends Exception {
    private static final long serialVersionUID = 1;

    UnusableFileException(String message) {
        super(message);
    }
}
