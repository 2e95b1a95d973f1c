package io.jangada.client.internal;

import io.grpc.MethodDescriptor;

/**
 * Calls an idempotent method that the client's public API does not offer, with a client's
 * endpoints, login, timeout and retries. Each call blocks, and throws the client's exceptions.
 */
public interface UnaryCaller {
    /** Calls a method that a healthy member answers at once. A slow member is abandoned. */
    <Q, R> R call(MethodDescriptor<Q, R> method, Q request);

    /** Calls a method that can take minutes. An attempt may use all of the remaining timeout. */
    <Q, R> R callLongRunning(MethodDescriptor<Q, R> method, Q request);
}
