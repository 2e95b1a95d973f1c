package io.jangada.client;

import io.grpc.MethodDescriptor;
import io.jangada.client.internal.UnaryCaller;

import java.util.function.Function;

/** Sends the command line's calls through a {@link Client}. */
record ClientUnaryCaller(Client client) implements UnaryCaller {
    @Override
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return client.call(UnaryRpc.idempotent(method), request, Function.identity());
    }

    @Override
    public <Q, R> R callLongRunning(MethodDescriptor<Q, R> method, Q request) {
        return client.call(UnaryRpc.longRunning(method), request, Function.identity());
    }
}
