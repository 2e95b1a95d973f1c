package io.jangada.frontend.http;

import io.netty.channel.Channel;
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

/**
 * The threads that serve clients, on epoll where it is available. They live as long as the process,
 * so a late response never meets an executor that rejects it.
 */
public final class EventLoops {
    /** The prefix of the names of the threads in {@link #connections}. */
    public static final String THREAD_NAME = "jangada-client";

    private static final boolean EPOLL = Epoll.isAvailable();

    /** A Unix domain socket whose name starts like this has no file. */
    private static final String ABSTRACT_NAMESPACE = "\0";

    /** A thread of its own keeps accepting while the other loops are busy. */
    public static final EventLoopGroup ACCEPTOR = newGroup(1, "jangada-accept");

    /** The loops never block, so more than one per core would only add wake-ups. */
    private static final EventLoopGroup CONNECTIONS =
            newGroup(Runtime.getRuntime().availableProcessors(), THREAD_NAME);

    private EventLoops() {}

    /** Returns the loops that own the connections and their calls. */
    public static EventLoopGroup connections() {
        Sandbox sandbox = Sandbox.current();
        return sandbox == null ? CONNECTIONS : sandbox.connections;
    }

    /** Returns new loops, on daemon threads, for the channels that this class creates. */
    public static EventLoopGroup newGroup(int threads, String name) {
        return newGroup(threads, name, Thread.currentThread().getThreadGroup());
    }

    /** A loop starts with its first task, and must not join the group of that task's thread. */
    static EventLoopGroup newGroup(int threads, String name, ThreadGroup group) {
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
        if (Sandbox.current() != null) {
            return Sandbox.newServerChannel();
        }
        if (address instanceof UnixDomainSocketAddress) {
            return EPOLL
                    ? new EpollServerDomainSocketChannel()
                    : new NioServerDomainSocketChannel();
        }
        return EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    /** Converts an address to the type that these channels take. */
    public static SocketAddress bindAddress(SocketAddress address) {
        String namespace = Sandbox.current() == null ? "" : ABSTRACT_NAMESPACE;
        return EPOLL && address instanceof UnixDomainSocketAddress unix
                ? new DomainSocketAddress(namespace + unix.getPath())
                : address;
    }
}
