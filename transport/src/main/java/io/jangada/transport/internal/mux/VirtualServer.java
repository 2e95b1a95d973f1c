package io.jangada.transport.internal.mux;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A group's service on its host's port. It owns no socket, and so terminates at once. */
final class VirtualServer extends Server {
    final long group;
    final ServerServiceDefinition service;
    final List<VirtualServerCall<?, ?>> calls = new ArrayList<>();

    private final InboundLinks links;
    private final CountDownLatch terminated = new CountDownLatch(1);

    VirtualServer(InboundLinks links, long group, ServerServiceDefinition service) {
        this.links = links;
        this.group = group;
        this.service = service;
    }

    @Override
    public Server start() throws IOException {
        links.register(this);
        return this;
    }

    @Override
    public Server shutdown() {
        return shutdownNow();
    }

    @Override
    public Server shutdownNow() {
        links.unregister(this);
        terminated.countDown();
        return this;
    }

    void abortCalls() {
        Status closed =
                Status.UNAVAILABLE.withDescription("the replica of group " + group + " has closed");
        List.copyOf(calls).forEach(call -> call.abort(closed));
    }

    @Override
    public boolean isShutdown() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }

    @Override
    public void awaitTermination() throws InterruptedException {
        terminated.await();
    }
}
