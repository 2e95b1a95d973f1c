package io.jangada.node.internal.disk;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Describes I/O errors for an operator, without the names of exception classes. */
public final class DiskErrors {
    private DiskErrors() {}

    /** For the two common failures the JDK's message is only the path of the file. */
    public static String describe(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case NoSuchFileException missing -> missing.getFile() + ": no such file";
            default -> failure.getMessage() == null ? "input/output error" : failure.getMessage();
        };
    }
}
