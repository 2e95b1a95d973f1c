package io.jangada.backup.archive.targets;

import java.io.IOException;

/** A file is encrypted with a key that the reader lacks. That says nothing about its integrity. */
public final class MissingKeyException extends IOException {
    private static final long serialVersionUID = 1;

    MissingKeyException(String message) {
        super(message);
    }
}
