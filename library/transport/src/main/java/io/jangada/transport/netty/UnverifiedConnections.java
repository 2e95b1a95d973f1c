package io.jangada.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Bounds the memory of the connections to the peer port on which no hello has been accepted. Netty
 * does not tell what it buffers, so all that such a connection has sent counts. The oldest makes
 * room for a new one, so that idle connections cannot keep a member out. Thread-safe.
 */
final class UnverifiedConnections {
    /** The state of TLS, HTTP/2 and gRPC. */
    static final int IDLE_BYTES = 32 << 10;

    /** Has room for a TLS handshake and the largest hello several times. */
    static final int CONNECTION_BYTES_MAX = 1 << 20;

    /** Lets six peers open all their connections at once. */
    static final long TOTAL_BYTES_MIN = 2 << 20;

    private static final int PARSED_BYTES_PER_BYTE = 3;

    /** A larger read buffer is cut to its content before it is charged. */
    private static final int READ_BUFFER_BYTES_MAX = 64 << 10;

    private final SocketExtension extension;
    private final long bytesMax;

    /** Guarded by this, oldest first. */
    private final SequencedSet<Connection> connections = new LinkedHashSet<>();

    private long totalBytes;

    UnverifiedConnections(SocketExtension extension) {
        this.extension = extension;
        this.bytesMax = Math.max(TOTAL_BYTES_MIN, extension.unverifiedBytesMax());
    }

    /**
     * Starts to charge a new connection. The result marks it as verified, and must run on its event
     * loop.
     */
    Runnable track(Channel channel) {
        Connection connection = new Connection(channel);
        channel.pipeline().addFirst(connection);
        return () -> {
            release(connection);
            if (channel.pipeline().context(connection) != null) {
                channel.pipeline().remove(connection);
            }
        };
    }

    private synchronized void add(Connection connection) {
        connections.add(connection);
        charge(connection, IDLE_BYTES);
    }

    /** Returns false if the connection is evicted. */
    private synchronized boolean charge(Connection connection, long bytes) {
        if (connection.bytes + bytes > CONNECTION_BYTES_MAX) {
            evict(connection);
        }
        while (connections.contains(connection) && totalBytes + bytes > bytesMax) {
            evict(connections.getFirst());
        }
        if (!connections.contains(connection)) {
            return false;
        }
        connection.bytes += bytes;
        totalBytes += bytes;
        extension.onUnverifiedBytes(totalBytes);
        return true;
    }

    private void evict(Connection connection) {
        release(connection);
        NettyPlatform.closeSocket(connection.channel);
    }

    private synchronized void release(Connection connection) {
        if (connections.remove(connection)) {
            totalBytes -= connection.bytes;
            extension.onUnverifiedBytes(totalBytes);
        }
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        final Channel channel;

        // Guarded by the enclosing object.
        long bytes;

        Connection(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            add(this);
            var _ = channel.closeFuture().addListener(_ -> release(this));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf read = (ByteBuf) message;
            if (read.capacity() > READ_BUFFER_BYTES_MAX) {
                read.capacity(read.writerIndex());
            }
            if (charge(
                    this, read.capacity() + (long) PARSED_BYTES_PER_BYTE * read.readableBytes())) {
                context.fireChannelRead(read);
            } else {
                read.release();
            }
        }
    }
}
