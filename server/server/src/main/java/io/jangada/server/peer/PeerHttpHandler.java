package io.jangada.server.peer;

import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;

/** Responds to the first HTTP/1 request of a connection to the peer port, and closes it. */
final class PeerHttpHandler extends SimpleChannelInboundHandler<Object> {
    private static final int LINE_BYTES_MAX = 1 << 10;
    private static final int HEADER_BYTES_MAX = 4 << 10;

    /** A parsed header of three bytes takes about a hundred. */
    private static final int REQUEST_HEAP_BYTES = 40 * HEADER_BYTES_MAX;

    private final PeerEndpoints endpoints;
    private final Reservation memory;
    private boolean responded;

    PeerHttpHandler(PeerEndpoints endpoints) {
        this.endpoints = endpoints;
        this.memory = endpoints.memory.newClient().newReservation(MemoryKind.CONNECTIONS);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var _ = context.channel().closeFuture().addListener(_ -> memory.close());
        var codec = new HttpServerCodec(LINE_BYTES_MAX, HEADER_BYTES_MAX, HEADER_BYTES_MAX);
        context.pipeline().addBefore(context.name(), null, codec);
        if (!memory.tryResize(REQUEST_HEAP_BYTES)) {
            respond(context, PeerEndpoints.error(HttpResponseStatus.SERVICE_UNAVAILABLE));
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
        if (responded
                || !(message instanceof HttpRequest request)
                || !context.channel().isActive()) {
            return;
        }
        FullHttpResponse response = endpoints.respondTo(request, context.channel());
        if (!memory.tryResize((long) REQUEST_HEAP_BYTES + response.content().readableBytes())) {
            response.release();
            response = PeerEndpoints.error(HttpResponseStatus.SERVICE_UNAVAILABLE);
        }
        respond(context, response);
    }

    private void respond(ChannelHandlerContext context, FullHttpResponse response) {
        responded = true;
        context.channel().config().setAutoRead(false);
        response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }
}
