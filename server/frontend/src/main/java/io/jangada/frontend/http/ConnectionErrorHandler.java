package io.jangada.frontend.http;

import io.jangada.frontend.log.TlsHandshakeLog;
import io.jangada.transport.netty.NettyPlatform;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import java.io.IOException;
import java.lang.System.Logger.Level;

import javax.net.ssl.SSLException;

/**
 * Closes a connection after an error. It warns only of failed TLS handshakes and of errors that a
 * client cannot cause.
 */
final class ConnectionErrorHandler extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG =
            System.getLogger(ConnectionErrorHandler.class.getName());

    private final ClientConnection connection;

    ConnectionErrorHandler(ClientConnection connection) {
        this.connection = connection;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        TlsHandshakeLog.onEvent("client", context.channel(), event);
        if (event instanceof SslHandshakeCompletionEvent handshake
                && handshake.cause() instanceof SSLException) {
            connection.reportRejection("the TLS handshake failed");
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        boolean causedByClient =
                cause instanceof IOException
                        || (cause instanceof DecoderException
                                && !(cause.getCause() instanceof Error));
        LOG.log(
                causedByClient ? Level.DEBUG : Level.WARNING,
                "closing the connection from " + context.channel().remoteAddress(),
                cause);
        NettyPlatform.closeSocket(context.channel());
    }
}
