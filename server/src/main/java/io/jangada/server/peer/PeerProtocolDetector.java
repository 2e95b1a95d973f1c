package io.jangada.server.peer;

import io.grpc.netty.ProtocolNegotiationEvent;
import io.jangada.server.log.TlsHandshakeLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * Tells HTTP/1 from gRPC on a connection to the peer port. It stands before gRPC's handlers, behind
 * TLS if there is any, and holds back the event that starts them until the first bytes have
 * arrived. For gRPC it then leaves the pipeline. For HTTP/1, gRPC's handshake never completes, so
 * the timeout of that handshake limits the life of the connection.
 */
final class PeerProtocolDetector extends ByteToMessageDecoder {
    private static final int PREFIX_BYTES = 4;
    private static final Set<String> HTTP1_PREFIXES =
            Set.of("GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC");

    private final PeerEndpoints endpoints;
    private @Nullable Object startEvent;

    private PeerProtocolDetector(PeerEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns a handler for a listening channel that adds a detector to each connection. */
    static ChannelHandler newInstaller(PeerEndpoints endpoints, boolean tls) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object connection) {
                ChannelHandler detector = new PeerProtocolDetector(endpoints);
                ((Channel) connection).pipeline().addLast(tls ? behindTls(detector) : detector);
                context.fireChannelRead(connection);
            }
        };
    }

    /** gRPC adds its TLS handler after the connection is accepted, and before its first read. */
    private static ChannelHandler behindTls(ChannelHandler detector) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                ChannelHandlerContext tls = context.pipeline().context(SslHandler.class);
                if (tls != null) {
                    context.pipeline().addAfter(tls.name(), null, detector);
                }
                context.pipeline().remove(this);
                context.fireChannelRead(bytes);
            }
        };
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ProtocolNegotiationEvent
                || (event instanceof SslHandshakeCompletionEvent handshake
                        && handshake.isSuccess())) {
            startEvent = event;
        } else {
            TlsHandshakeLog.onEvent("peer", context.channel(), event);
            super.userEventTriggered(context, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < PREFIX_BYTES) {
            return;
        }
        if (HTTP1_PREFIXES.contains(
                in.toString(in.readerIndex(), PREFIX_BYTES, StandardCharsets.US_ASCII))) {
            PeerHttpHandler.addAfter(context, endpoints);
        } else if (startEvent != null) {
            context.fireUserEventTriggered(startEvent);
        }
        context.pipeline().remove(this);
    }
}
