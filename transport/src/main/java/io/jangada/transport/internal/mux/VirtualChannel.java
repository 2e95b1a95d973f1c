package io.jangada.transport.internal.mux;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.jangada.transport.Address;
import io.jangada.transport.internal.codec.ConnectionType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A channel to one group on another host. It owns no socket, and so terminates at once. */
final class VirtualChannel extends ManagedChannel {
    final OutboundLinks links;
    final long group;

    /** The link of the unary calls. A stream names its own. */
    final ConnectionType unaryType;

    private final Address address;
    private final List<VirtualClientCall<?, ?>> calls = new ArrayList<>(1);
    private final CountDownLatch shutdown = new CountDownLatch(1);

    VirtualChannel(OutboundLinks links, Address address, long group, ConnectionType unaryType) {
        this.links = links;
        this.address = address;
        this.group = group;
        this.unaryType = unaryType;
    }

    /** Returns the call's link, or null if the channel or the host is closed. */
    @Nullable OutboundLink register(VirtualClientCall<?, ?> call, ConnectionType type) {
        calls.add(call);
        return isShutdown() ? null : links.linkTo(address, type);
    }

    void unregister(VirtualClientCall<?, ?> call) {
        calls.remove(call);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return new VirtualClientCall<>(this, method, options);
    }

    @Override
    public String authority() {
        return address.toString();
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        shutdown.countDown();
        links.context.runOnLoop(() ->
                List.copyOf(calls).forEach(call -> call.cancel("the channel is closed", null)));
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shutdown.getCount() == 0;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return shutdown.await(timeout, unit);
    }
}
