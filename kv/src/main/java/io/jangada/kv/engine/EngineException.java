package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

/** A storage engine has failed or is closed. The message names the file where it is known. */
public final class EngineException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean corruption;

    private EngineException(String message, @Nullable Throwable cause, boolean corruption) {
        super(message, cause);
        this.corruption = corruption;
    }

    /** Returns an exception for stored data that is wrong or missing. */
    public static EngineException corruption(String message, @Nullable Throwable cause) {
        return new EngineException(message, cause, true);
    }

    /** Returns an exception for any other failure, such as an I/O error. */
    public static EngineException failure(String message, @Nullable Throwable cause) {
        return new EngineException(message, cause, false);
    }

    /** Whether the stored data is wrong or missing, so that opening it again does not help. */
    public boolean isCorruption() {
        return corruption;
    }
}
