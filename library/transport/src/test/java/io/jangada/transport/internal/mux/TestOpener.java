package io.jangada.transport.internal.mux;

import io.grpc.Status;
import io.jangada.node.internal.wire.ConnectionType;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.socket.StreamOpener;

import java.util.concurrent.CompletableFuture;

/** Records the events at the calling end of a stream. */
final class TestOpener implements StreamOpener {
    final CompletableFuture<Status> status = new CompletableFuture<>();

    private final Headers hello;

    TestOpener(Headers hello) {
        this.hello = hello;
    }

    @Override
    public ConnectionType type() {
        return ConnectionType.CONTROL;
    }

    @Override
    public Headers buildHello() {
        return hello;
    }

    @Override
    public boolean onUnreachable(long attemptNanos) {
        return true;
    }

    @Override
    public void onAccepted() {}

    @Override
    public void onReady() {}

    @Override
    public void onClosed(Status result, Headers received) {
        status.complete(result);
    }
}
