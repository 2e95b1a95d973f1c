package io.jangada.frontend.admission;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * The errors of a request that had no effect, which the transports send or recognize. Clients match
 * on their texts, so those must not change.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // Never modified: they have no cause to set.
public final class RequestErrors {
    /** Created once, because rejecting must stay cheap under overload. */
    public static final StatusRuntimeException TOO_MANY_REQUESTS =
            Status.RESOURCE_EXHAUSTED
                    .withDescription("etcdserver: too many requests")
                    .asRuntimeException();

    public static final StatusRuntimeException TOO_MANY_OPERATIONS =
            Status.INVALID_ARGUMENT
                    .withDescription("etcdserver: too many operations in txn request")
                    .asRuntimeException();

    /** The description of a call that the member refuses because it cannot serve yet. */
    public static final String BEHIND_TEXT = "etcdserver: this member is behind, nothing was done";

    public static final Status STALLED =
            Status.DEADLINE_EXCEEDED.withDescription("the client has stopped sending its request");

    /** The queue is full, or the deadline leaves no more time to wait. */
    public static final Status NO_MEMORY = TOO_MANY_REQUESTS.getStatus();

    /**
     * The same for a stream of requests. After any other code, etcd's clients drop its watchers.
     */
    public static final Status NO_MEMORY_FOR_STREAM =
            Status.UNAVAILABLE.withDescription(NO_MEMORY.getDescription());

    private RequestErrors() {}

    /**
     * Returns the status with which etcd's gRPC server rejects a message above its receive limit.
     */
    public static Status overReceiveLimit(long size, int limit) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (" + size + " vs. " + limit + ")");
    }
}
