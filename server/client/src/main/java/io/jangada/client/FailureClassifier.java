package io.jangada.client;

import io.grpc.Status;
import io.jangada.api.internal.SessionMetadata;
import io.jangada.client.internal.retry.Decision.Outcome;
import io.jangada.client.internal.retry.Failure;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.util.Objects;

/**
 * Classifies the gRPC status of a failed attempt for the retry policy, and turns the final failure
 * into a {@link CallException}.
 */
final class FailureClassifier {

    private static final String SERVER_ERROR_PREFIX = "etcdserver: ";
    private static final String REQUEST_TOO_LARGE = "grpc: received message larger than max";
    private static final String NOT_LEADER = "etcdserver: not leader";

    /** etcd's election service reports this error with the code UNKNOWN. */
    private static final String ELECTION_NOT_LEADER = "election: not leader";

    private static final String MEMBER_BEHIND =
            "etcdserver: this member is behind, nothing was done";

    /** Matched by text, because its status code differs between server versions. */
    private static final String UNSUPPORTED_FOR_LEARNER =
            "etcdserver: rpc not supported for learner";

    /** A membership change is refused with this and UNAVAILABLE, before it is proposed. */
    private static final String UNHEALTHY = "etcdserver: unhealthy cluster";

    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    private FailureClassifier() {}

    /** Returns whether the server rejected the request only because it is overloaded. */
    static boolean isBusy(@Nullable String text) {
        return text != null && text.endsWith(TOO_MANY_REQUESTS);
    }

    /** Returns whether gRPC has cancelled a response that exceeds the call's limit. */
    static boolean isResponseTooLarge(CallException failure) {
        return String.valueOf(failure.getMessage()).contains("gRPC message exceeds maximum size");
    }

    /** Returns whether the peer reset the stream, as a stopping server or a proxy may. */
    static boolean isStreamReset(Status status) {
        return String.valueOf(status.getDescription()).startsWith("RST_STREAM");
    }

    /**
     * Classifies a failed attempt. A rejection by a lagging member counts as not sent, because it
     * guarantees that nothing was done. So does a rejection by a learner, if there is another
     * endpoint to try.
     *
     * @param sent false only if it is certain that the request was not sent
     */
    static Failure classify(Status status, boolean sent, int endpoints) {
        String text = String.valueOf(status.getDescription());
        if (text.equals(UNSUPPORTED_FOR_LEARNER)) {
            return endpoints > 1 ? Failure.NOT_SENT : Failure.REFUSED;
        }
        if (text.equals(UNHEALTHY)) {
            return Failure.REFUSED;
        }
        return switch (status.getCode()) {
            case UNAVAILABLE -> connectionLost(sent && !text.startsWith(MEMBER_BEHIND));
            case DEADLINE_EXCEEDED -> sent ? Failure.SLOW : Failure.NOT_SENT;
            case RESOURCE_EXHAUSTED -> classifyResourceExhausted(status, sent);
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    UNAUTHENTICATED ->
                    Failure.REFUSED;
            case UNKNOWN -> classifyUnknown(status, sent);
            case OK, CANCELLED, ABORTED, INTERNAL, DATA_LOSS -> Failure.BROKEN;
        };
    }

    private static Failure classifyUnknown(Status status, boolean sent) {
        // gRPC has no code for a connection that closes just as the call is handed to it.
        if (status.getCause() instanceof ClosedChannelException) {
            return connectionLost(sent);
        }
        return ELECTION_NOT_LEADER.equals(status.getDescription())
                ? Failure.REFUSED
                : Failure.BROKEN;
    }

    private static Failure connectionLost(boolean sent) {
        return sent ? Failure.UNAVAILABLE : Failure.NOT_SENT;
    }

    /**
     * Classifies RESOURCE_EXHAUSTED. Only an error text from the server proves a rejection. gRPC
     * uses the same code for a response that is too large, and for a connection closed because of
     * too much traffic, which leaves the outcome of calls in flight unknown.
     */
    private static Failure classifyResourceExhausted(Status status, boolean sent) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        if (text.startsWith(SERVER_ERROR_PREFIX)
                || text.startsWith(REQUEST_TOO_LARGE)
                || SessionMetadata.Failure.of(status) != null) {
            return Failure.REFUSED;
        }
        if (text.contains("ENHANCE_YOUR_CALM")) {
            return connectionLost(sent);
        }
        return Failure.BROKEN;
    }

    static CallException toException(
            Outcome outcome, Failure failure, Status status, String endpoint) {
        Status.Code statusCode = status.getCode();
        String text = Objects.requireNonNullElse(status.getDescription(), statusCode.name());
        String code = failure == Failure.UNAVAILABLE ? "UNAVAILABLE" : statusCode.name();
        String message =
                text.startsWith(SERVER_ERROR_PREFIX)
                        ? text
                        : endpoint + ": " + explain(status, text, failure, endpoint);
        if (outcome == Outcome.UNKNOWN) {
            return new CallException.OutcomeUnknown(code, message);
        }
        return switch (failure) {
            case SLOW -> new CallException.TimedOut(message);
            case NOT_SENT ->
                    status.getCode() == Status.Code.DEADLINE_EXCEEDED
                            ? new CallException.TimedOut(message)
                            : new CallException.Failed(code, message);
            case REFUSED, BROKEN, UNAVAILABLE ->
                    text.equals(NOT_LEADER)
                            ? new CallException.NotLeader(code, message)
                            : new CallException.Failed(code, message);
        };
    }

    private static String explain(Status status, String text, Failure failure, String endpoint) {
        String diagnosis = ConnectionDiagnosis.of(status, failure != Failure.NOT_SENT, endpoint);
        return diagnosis != null ? diagnosis : text + rootCauseSuffix(status);
    }

    /** Returns the innermost cause, where gRPC keeps the reason for a failed connection. */
    private static String rootCauseSuffix(Status status) {
        Throwable cause = status.getCause();
        while (cause != null && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof OutOfMemoryError) {
            return " (the client is out of memory; request less at a time, or give it more memory)";
        }
        return cause == null || cause.getMessage() == null ? "" : " (" + cause.getMessage() + ")";
    }
}
