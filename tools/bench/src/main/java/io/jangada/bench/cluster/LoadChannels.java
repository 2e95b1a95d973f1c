package io.jangada.bench.cluster;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;

/**
 * Opens the connections that carry measured load. The load generator shares the cores with the
 * members, so these connections do as little as gRPC allows: all use one event loop, which also
 * runs the callbacks. A callback must not block.
 */
public final class LoadChannels {
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final EventLoopGroup EVENT_LOOP =
            new MultiThreadIoEventLoopGroup(
                    1,
                    Thread.ofPlatform().name("load").daemon().factory(),
                    EpollIoHandler.newFactory());

    private LoadChannels() {}

    /** Starts calls on the event loop, which writes them to their connection together. */
    public static void inOneWrite(Runnable calls) {
        EVENT_LOOP.execute(calls);
    }

    /** Returns once the connection is established, so that no measurement includes a handshake. */
    public static ManagedChannel connect(NettyChannelBuilder builder) {
        ManagedChannel channel =
                builder.eventLoopGroup(EVENT_LOOP)
                        .channelType(EpollSocketChannel.class)
                        .directExecutor()
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .build();
        try {
            Polling.untilTrue(
                    "no connection to " + channel.authority(),
                    () -> channel.getState(true) == ConnectivityState.READY);
            return channel;
        } catch (IllegalStateException unreachable) {
            channel.shutdownNow();
            throw unreachable;
        }
    }
}
