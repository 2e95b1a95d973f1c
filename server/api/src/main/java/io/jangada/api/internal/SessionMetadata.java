package io.jangada.api.internal;

import io.grpc.Metadata;
import io.grpc.Status;

import org.jspecify.annotations.Nullable;

/**
 * The metadata and the errors of writes in a client session. etcd ignores the metadata.
 *
 * <p>A request has one outcome, however often it is sent. A response, or an error with the trailer
 * {@link #RECORDED}, is that outcome. Any other error is about one attempt only: an earlier attempt
 * may have been applied, and the client may send the request again with the same sequence number.
 *
 * <p>Puts, deletes, transactions, compactions, lease grants and revocations, changes of users and
 * roles, alarm deactivation, Unlock, Proclaim and Resign honour the metadata. Membership changes,
 * MoveLeader, Downgrade, Lock and Campaign fail with {@link Failure#UNSUPPORTED_CALL}. All other
 * calls are safe to repeat, and ignore it.
 */
public final class SessionMetadata {
    /** Request header: the ID from {@code Session.Open}, which the client keeps secret. */
    public static final Metadata.Key<String> SESSION = key("jangada-session");

    /** Request header: the request's number in its session, in decimal, from 1. Gaps are fine. */
    public static final Metadata.Key<String> SEQUENCE = key("jangada-sequence");

    /**
     * Request header: the lowest sequence number that the client may still retry, in decimal, from
     * 1 to the request's own. The cluster drops the responses below it. If the header is absent, it
     * equals the sequence number, which suits a client with one write at a time.
     */
    public static final Metadata.Key<String> FIRST_INCOMPLETE = key("jangada-first-incomplete");

    /**
     * Trailer, {@code true}: the error is the request's outcome, which every retry gets too. Unless
     * it is {@link Failure#RESPONSE_UNAVAILABLE}, no attempt had or will have an effect.
     */
    public static final Metadata.Key<String> RECORDED = key("jangada-recorded");

    /**
     * Trailer of {@link Failure#RESPONSE_UNAVAILABLE}: the revision after the write, in decimal.
     */
    public static final Metadata.Key<String> REVISION = key("jangada-revision");

    /**
     * Trailer of {@link Failure#RESPONSE_UNAVAILABLE} for a transaction: {@code true} if its
     * success branch ran, and {@code false} if its failure branch did.
     */
    public static final Metadata.Key<String> SUCCEEDED = key("jangada-succeeded");

    /** The TTL of a session that was opened without one. */
    public static final long TTL_SECONDS_DEFAULT = 300;

    /** The shortest TTL. A shorter one is raised to it. */
    public static final long TTL_SECONDS_MIN = 1;

    /** The longest TTL. A longer one is lowered to it. */
    public static final long TTL_SECONDS_MAX = 3600;

    /**
     * The errors of sessions. None has a code that etcd's clients retry for a write. Clients match
     * on the code and the start of the text, so neither may change.
     */
    public enum Failure {
        /** The write was applied once. The trailers give its revision and the branch taken. */
        RESPONSE_UNAVAILABLE(
                Status.Code.ALREADY_EXISTS,
                "the write was applied, but its response is unavailable"),

        /**
         * The session has expired, was closed or evicted, or belongs to another cluster. This
         * attempt had no effect. If all earlier ones certainly had none either, the client may send
         * the request in a new session.
         */
        EXPIRED(Status.Code.FAILED_PRECONDITION, "session expired or not found"),

        /** The sequence number is beyond the session's window. This attempt had no effect. */
        WINDOW_EXCEEDED(Status.Code.RESOURCE_EXHAUSTED, "too many incomplete requests in session"),

        /** The client has declared this sequence number complete. This attempt had no effect. */
        SEQUENCE_COMPLETED(
                Status.Code.FAILED_PRECONDITION, "sequence number was already declared complete"),

        /**
         * The sequence number belongs to a different request, or to another user. This one had no
         * effect.
         */
        SEQUENCE_REUSED(
                Status.Code.INVALID_ARGUMENT, "sequence number was used for a different request"),

        /** The call cannot run in a session. It had no effect. */
        UNSUPPORTED_CALL(Status.Code.INVALID_ARGUMENT, "this call cannot run in a session"),

        /** A header or a session ID is malformed; the text names it. The call had no effect. */
        MALFORMED(Status.Code.INVALID_ARGUMENT, "invalid session metadata");

        private final Status.Code code;
        private final String text;

        Failure(Status.Code code, String text) {
            this.code = code;
            this.text = "jangada: " + text;
        }

        /** Returns the status of this error. */
        public Status status() {
            return code.toStatus().withDescription(text);
        }

        /** Returns the status of this error, with {@code detail} after its text. */
        public Status status(String detail) {
            return code.toStatus().withDescription(text + ": " + detail);
        }

        /** Returns the error that {@code status} reports, or null if it is none of these. */
        public static @Nullable Failure of(Status status) {
            String description = status.getDescription();
            for (Failure failure : values()) {
                if (failure.code == status.getCode()
                        && description != null
                        && description.startsWith(failure.text)) {
                    return failure;
                }
            }
            return null;
        }
    }

    private SessionMetadata() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
