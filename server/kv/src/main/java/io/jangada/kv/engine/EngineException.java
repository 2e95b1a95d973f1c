package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

/** A storage engine has failed or is closed. The message names the file where it is known. */
public final class EngineException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private enum Kind {
        CORRUPTION,
        REOPEN_REQUIRED,
        OTHER
    }

    private final Kind kind;

    private EngineException(String message, @Nullable Throwable cause, Kind kind) {
        super(message, cause);
        this.kind = kind;
    }

    /** Returns an exception for stored data that is wrong or missing. */
    public static EngineException corruption(String message, @Nullable Throwable cause) {
        return new EngineException(message, cause, Kind.CORRUPTION);
    }

    /**
     * Returns an exception for an intact engine that has stopped for a cause that is now gone. The
     * owner may open it again, and repeat the writes that were not flushed.
     */
    public static EngineException reopenRequired(String message, @Nullable Throwable cause) {
        return new EngineException(message, cause, Kind.REOPEN_REQUIRED);
    }

    /** Returns an exception for any other failure, such as an I/O error. */
    public static EngineException failure(String message, @Nullable Throwable cause) {
        return new EngineException(message, cause, Kind.OTHER);
    }

    /** Whether the stored data is wrong or missing, so that opening it again does not help. */
    public boolean isCorruption() {
        return kind == Kind.CORRUPTION;
    }

    /** Whether this is a {@link #reopenRequired}. */
    public boolean isReopenRequired() {
        return kind == Kind.REOPEN_REQUIRED;
    }

    /** Throws this exception, unless the engine keeps working after it, as after a corruption. */
    public void throwUnlessCorruption() {
        if (!isCorruption()) {
            throw this;
        }
    }
}
