package io.jangada.server.peer;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.jangada.server.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Bounds the memory of the TCP connections to the peer port on which no hello has been accepted.
 * gRPC does not tell what it buffers, so all that such a connection has sent counts. The oldest
 * makes room for a new one, and the account never refuses the charge, so that neither idle
 * connections nor clients can keep a member out. Thread-safe.
 */
final class UnverifiedConnections implements ServerInterceptor {
    /** The state of TLS, HTTP/2 and gRPC. */
    static final int IDLE_BYTES = 32 << 10;

    /** Has room for a TLS handshake and the largest hello several times. */
    static final int CONNECTION_BYTES_MAX = 1 << 20;

    private static final int PARSED_BYTES_PER_BYTE = 3;

    private record Ends(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    private final Reservation memory;
    private final long bytesMax;

    /** Guarded by this, oldest first. */
    private final SequencedMap<Ends, Connection> connections = new LinkedHashMap<>();

    UnverifiedConnections(Reservation memory, long bytesMax) {
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    /** Returns a handler for a listening channel that tracks each of its connections. */
    ChannelHandler newInstaller() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                Channel channel = (Channel) accepted;
                channel.pipeline().addFirst(new Connection(channel));
                context.fireChannelRead(accepted);
            }
        };
    }

    /** The transport accepts a hello by sending the headers of its only streaming method. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType() != MethodType.BIDI_STREAMING) {
            return next.startCall(call, headers);
        }
        Ends ends =
                new Ends(
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata response) {
                        markVerified(ends);
                        super.sendHeaders(response);
                    }
                },
                headers);
    }

    private synchronized void markVerified(Ends ends) {
        Connection connection = connections.get(ends);
        if (connection != null) {
            connection.verified = true;
            release(connection);
        }
    }

    private synchronized void add(Connection connection) {
        Connection stale = connections.get(connection.ends);
        if (stale != null) {
            evict(stale);
        }
        connections.put(connection.ends, connection);
        charge(connection, IDLE_BYTES);
    }

    /** Returns false if the connection is evicted. */
    private synchronized boolean charge(Connection connection, long bytes) {
        if (connection.bytes + bytes > CONNECTION_BYTES_MAX) {
            evict(connection);
        }
        while (!connection.released && memory.bytes() + bytes > bytesMax) {
            evict(connections.sequencedValues().getFirst());
        }
        if (!connection.released) {
            connection.bytes += bytes;
            memory.forceResize(memory.bytes() + bytes);
        }
        return !connection.released;
    }

    private void evict(Connection connection) {
        release(connection);
        // From here the close bypasses gRPC's handler, which would wait for the open calls.
        ChannelHandlerContext context = connection.channel.pipeline().context(connection);
        if (context != null) {
            var _ = context.close();
        }
    }

    private synchronized void release(Connection connection) {
        if (connections.remove(connection.ends, connection)) {
            connection.released = true;
            memory.forceResize(memory.bytes() - connection.bytes);
        }
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        final Channel channel;
        final Ends ends;
        volatile boolean verified;

        // Guarded by the enclosing object.
        long bytes;
        boolean released;

        Connection(Channel channel) {
            this.channel = channel;
            this.ends = new Ends(channel.localAddress(), channel.remoteAddress());
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            add(this);
            var _ = channel.closeFuture().addListener(_ -> release(this));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf read = (ByteBuf) message;
            if (verified
                    || charge(
                            this,
                            read.capacity()
                                    + (long) PARSED_BYTES_PER_BYTE * read.readableBytes())) {
                context.fireChannelRead(read);
            } else {
                read.release();
            }
        }
    }
}
