package io.jangada.client;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * A failed client call. The subclass says whether the request may have taken effect: only {@link
 * OutcomeUnknown} means that it may have.
 *
 * <p>{@link #code} is the gRPC status name, such as {@code OUT_OF_RANGE}. If a server responded
 * with an etcd error, the message is the server's text.
 */
public abstract sealed class CallException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String code;

    private CallException(String code, String message) {
        super(message, null, false, true);
        this.code = code;
    }

    /** Returns the gRPC status name in upper case, such as {@code UNAVAILABLE}. */
    public final String code() {
        return code;
    }

    /**
     * A server rejected the request, or no server could be reached. It had no effect and never
     * will.
     */
    public static final class Failed extends CallException {
        private static final long serialVersionUID = 1;

        Failed(String code, String message) {
            super(code, message);
        }
    }

    /** The request needs the leader and was sent to another member. It had no effect. */
    public static final class NotLeader extends CallException {
        private static final long serialVersionUID = 1;

        NotLeader(String code, String message) {
            super(code, message);
        }
    }

    /** A watch cannot continue because the next revision that it needs has been compacted. */
    public static final class Compacted extends CallException {
        private static final long serialVersionUID = 1;

        private final long revision;

        Compacted(String message, long revision) {
            super("OUT_OF_RANGE", message);
            this.revision = revision;
        }

        /** Returns the oldest revision from which a watch can start. */
        public long revision() {
            return revision;
        }
    }

    /** The call timed out without effect: it was a read, or a write that was never sent. */
    public static final class TimedOut extends CallException {
        private static final long serialVersionUID = 1;

        TimedOut(String message) {
            super("DEADLINE_EXCEEDED", message);
        }
    }

    /**
     * A write was sent and no definite response arrived. It may have been applied, or may still be
     * applied later. Read the current state before retrying.
     *
     * <p>A write that is known to be applied, but has no response to return, is reported this way
     * too, so that no caller takes it for a failure. {@link #applied} tells the two apart.
     */
    public static final class OutcomeUnknown extends CallException {
        private static final long serialVersionUID = 1;

        private final @Nullable AppliedWrite applied;

        OutcomeUnknown(String code, String message) {
            this(code, message, null);
        }

        OutcomeUnknown(String code, String message, @Nullable AppliedWrite applied) {
            super(code, message);
            this.applied = applied;
        }

        /**
         * Returns the revision and the branch if the write was certainly applied, exactly once, and
         * only its response is unavailable. Do not send such a write again. An empty result means
         * that the write may or may not have been applied.
         */
        public Optional<AppliedWrite> applied() {
            return Optional.ofNullable(applied);
        }
    }
}
