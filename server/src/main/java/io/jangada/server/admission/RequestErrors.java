package io.jangada.server.admission;

import io.grpc.Status;
import io.jangada.server.etcd.state.EtcdError;

/** The errors of a request that was not read to its end, and so had no effect. */
public final class RequestErrors {
    public static final Status STALLED =
            Status.DEADLINE_EXCEEDED.withDescription("the client has stopped sending its request");

    /** The queue is full, or the deadline leaves no more time to wait. Clients match the text. */
    public static final Status NO_MEMORY = EtcdError.TOO_MANY_REQUESTS.status();

    /**
     * The same for a stream of requests. After any other code, etcd's clients drop its watchers.
     */
    public static final Status NO_MEMORY_FOR_STREAM =
            Status.UNAVAILABLE.withDescription(NO_MEMORY.getDescription());

    private RequestErrors() {}
}
