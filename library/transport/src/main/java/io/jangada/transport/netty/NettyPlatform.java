package io.jangada.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;

import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

/** Creates event loops and channels, on epoll if the JVM permits native code, and else on NIO. */
public final class NettyPlatform {
    /**
     * Without the JVM's flag, loading the library would print a warning. NIO wakes its selector
     * twice for each external wake-up, which doubles the iterations of an idle event loop.
     */
    public static final boolean EPOLL =
            Epoll.class.getModule().isNativeAccessEnabled() && Epoll.isAvailable();

    private NettyPlatform() {}

    /** Returns new loops, on daemon threads. */
    public static EventLoopGroup newGroup(int threads, String name) {
        return newGroup(threads, name, Thread.currentThread().getThreadGroup());
    }

    /** A loop starts with its first task, and must not join the group of that task's thread. */
    public static EventLoopGroup newGroup(int threads, String name, ThreadGroup group) {
        return new TicklessEventLoopGroup(
                threads,
                new DefaultThreadFactory(name, true, Thread.NORM_PRIORITY, group),
                EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Returns a channel that can connect to {@code address}. */
    public static Channel newChannel(SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress) {
            return EPOLL ? new EpollDomainSocketChannel() : new NioDomainSocketChannel();
        }
        return EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
    }

    public static ServerChannel newServerChannel(SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress) {
            return EPOLL
                    ? new EpollServerDomainSocketChannel()
                    : new NioServerDomainSocketChannel();
        }
        return EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Converts an address to the type that these channels take. */
    public static SocketAddress channelAddress(SocketAddress address) {
        return EPOLL && address instanceof UnixDomainSocketAddress unix
                ? new DomainSocketAddress(unix.getPath().toString())
                : address;
    }

    /** Bypasses the handlers of HTTP/2 and TLS, which would wait for a peer that does not read. */
    public static void closeSocket(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        var _ = first == null ? connection.close() : first.close();
    }
}
