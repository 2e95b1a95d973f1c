package io.jangada.client;

import io.grpc.MethodDescriptor;

import java.util.function.Function;

/**
 * Calls an idempotent gRPC method that {@link Client} does not offer, with that client's endpoints,
 * login, timeout and retries. Each call blocks, and throws the client's exceptions.
 */
public record UnaryCaller(Client client) {
    /** Calls a method that a healthy member answers at once. A slow member is abandoned. */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return client.call(UnaryRpc.idempotent(method), request, Function.identity());
    }

    /** Calls a method that can take minutes. An attempt may use all of the remaining timeout. */
    public <Q, R> R callLongRunning(MethodDescriptor<Q, R> method, Q request) {
        return client.call(UnaryRpc.longRunning(method), request, Function.identity());
    }
}
