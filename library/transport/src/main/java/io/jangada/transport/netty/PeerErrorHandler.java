package io.jangada.transport.netty;

import io.jangada.node.internal.advice.LogText;
import io.jangada.node.runtime.LogLimiter;
import io.jangada.transport.stream.Status;
import io.jangada.transport.text.ExceptionMessages;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** The last handler of an inbound connection, which logs an error and closes the socket. */
final class PeerErrorHandler extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(PeerErrorHandler.class.getName());

    /** Any host that reaches the port can cause any number of errors (T7). */
    private static final LogLimiter LIMITER =
            new LogLimiter(1, Duration.ofSeconds(1), System::nanoTime);

    private final SocketExtension extension;

    PeerErrorHandler(SocketExtension extension) {
        this.extension = extension;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            extension.onHandshake(context.channel(), handshake);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        logInbound(context.channel(), cause);
        NettyPlatform.closeSocket(context.channel());
    }

    static void logInbound(Channel connection, Throwable cause) {
        String line = "closed the connection from " + connection.remoteAddress();
        Throwable error = unwrap(cause);
        if (error instanceof Error) {
            LOG.log(Level.ERROR, line, error);
        } else if (error instanceof IOException) {
            LOG.log(Level.DEBUG, line, error);
        } else {
            logRefusal(connection, ExceptionMessages.describe(error));
        }
    }

    static void logRefusal(Channel connection, String reason) {
        if (LIMITER.tryAcquire()) {
            LOG.log(
                    Level.INFO,
                    "closed the connection from %s to %s: %s"
                            .formatted(
                                    connection.remoteAddress(),
                                    connection.localAddress(),
                                    LogText.sanitize(reason)));
        }
    }

    /** Logs an error that no peer can cause, and returns the status for its call. */
    static Status logFault(Throwable fault) {
        LOG.log(Level.ERROR, "a call failed with an internal error", fault);
        return Status.INTERNAL.withDescription("internal error").withCause(fault);
    }

    /** Returns the status of the calls on a connection that has failed. */
    static Status toStatus(Throwable cause) {
        Throwable error = unwrap(cause);
        return Status.UNAVAILABLE
                .withDescription(ExceptionMessages.describe(error))
                .withCause(error);
    }

    /** Netty's codecs wrap errors of the socket, of TLS and of the JVM. */
    private static Throwable unwrap(Throwable thrown) {
        boolean wrapper = thrown instanceof DecoderException || thrown instanceof Http2Exception;
        Throwable cause = thrown.getCause();
        return wrapper && (cause instanceof IOException || cause instanceof Error) ? cause : thrown;
    }
}
