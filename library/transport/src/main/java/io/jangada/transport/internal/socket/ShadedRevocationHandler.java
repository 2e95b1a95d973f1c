package io.jangada.transport.internal.socket;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.jangada.transport.PeerTls;
import io.jangada.transport.RevocationWatch;

import org.jspecify.annotations.Nullable;

import javax.net.ssl.SSLSession;

/**
 * Closes a connection of gRPC when the other side's certificate is revoked. gRPC adds its TLS
 * handler late and keeps the handshake's event to itself, so this handler looks for it in a read.
 */
final class ShadedRevocationHandler extends ChannelInboundHandlerAdapter {
    private final RevocationWatch revocations;

    private ShadedRevocationHandler(RevocationWatch revocations) {
        this.revocations = revocations;
    }

    /** Call it before gRPC adds its handlers. */
    static Channel install(Channel connection, @Nullable PeerTls tls) {
        if (tls != null && !tls.revocations().equals(RevocationWatch.NONE)) {
            connection.pipeline().addFirst(new ShadedRevocationHandler(tls.revocations()));
        }
        return connection;
    }

    /** Adds the handler to the connections that {@code listener} accepts. */
    static ServerChannel installOnAccepted(ServerChannel listener, @Nullable PeerTls tls) {
        listener.pipeline()
                .addFirst(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(
                                    ChannelHandlerContext context, Object connection) {
                                context.fireChannelRead(install((Channel) connection, tls));
                            }
                        });
        return listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        if (tls != null) {
            var _ =
                    tls.handshakeFuture()
                            .addListener(handshake -> {
                                if (handshake.isSuccess()) {
                                    watch(context.channel(), tls.engine().getSession());
                                }
                            });
        }
        context.fireChannelRead(message);
        if (tls != null && !context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    private void watch(Channel connection, SSLSession session) {
        Runnable endWatch = revocations.watch(session, () -> closeSocket(connection));
        var _ = connection.closeFuture().addListener(closed -> endWatch.run());
    }

    /** Bypasses the handler of HTTP/2, which would wait for the calls to end. */
    private static void closeSocket(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        var _ = first == null ? connection.close() : first.close();
    }
}
