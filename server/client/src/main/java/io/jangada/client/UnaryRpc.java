package io.jangada.client;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/**
 * A unary method of the etcd API, and whether it may be retried after it was sent.
 *
 * <p>Compaction is not idempotent, because a second one fails. Neither is a change of users or
 * roles, because a delayed copy could undo a later change.
 *
 * @param requiresLeader whether the call blocks until other clients act. A partitioned member would
 *     never learn that they did.
 */
record UnaryRpc<Q, R>(
        MethodDescriptor<Q, R> method,
        Retryable retryable,
        boolean requiresLeader,
        int responseBytesMax) {

    private UnaryRpc(MethodDescriptor<Q, R> method, Retryable retryable, boolean requiresLeader) {
        this(method, retryable, requiresLeader, Integer.MAX_VALUE);
    }

    /** Whether a request may be sent again after an attempt that may have been applied. */
    enum Retryable {
        /** The method is idempotent. */
        ALWAYS,
        /** The method is idempotent, but can take minutes, so a slow attempt is not abandoned. */
        AFTER_FAILURE,
        /** Only in a session, in which Jangada applies the request once. */
        IN_SESSION,
        NEVER
    }

    static <Q, R> UnaryRpc<Q, R> idempotent(MethodDescriptor<Q, R> method) {
        return new UnaryRpc<>(method, Retryable.ALWAYS, false);
    }

    static <Q, R> UnaryRpc<Q, R> longRunning(MethodDescriptor<Q, R> method) {
        return new UnaryRpc<>(method, Retryable.AFTER_FAILURE, false);
    }

    static <Q, R> UnaryRpc<Q, R> inSession(MethodDescriptor<Q, R> method) {
        return new UnaryRpc<>(method, Retryable.IN_SESSION, false);
    }

    static <Q, R> UnaryRpc<Q, R> once(MethodDescriptor<Q, R> method) {
        return new UnaryRpc<>(method, Retryable.NEVER, false);
    }

    /** Not idempotent: a waiting call holds a place in the queue, which a retry would not have. */
    static <Q, R> UnaryRpc<Q, R> waiting(MethodDescriptor<Q, R> method) {
        return new UnaryRpc<>(method, Retryable.NEVER, true);
    }

    UnaryRpc<Q, R> withResponseBytesMax(int bytes) {
        return new UnaryRpc<>(method, retryable, requiresLeader, bytes);
    }

    boolean isIdempotent() {
        return retryable == Retryable.ALWAYS || retryable == Retryable.AFTER_FAILURE;
    }

    boolean mayAbandonSlowAttempt() {
        return retryable == Retryable.ALWAYS;
    }

    /** Returns the header that makes a member end the call when it has no leader. */
    static Metadata requireLeaderHeaders() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return headers;
    }
}
