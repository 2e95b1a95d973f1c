package io.jangada.transport.netty;

import io.jangada.node.internal.advice.LogText;
import io.jangada.transport.stream.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

import java.nio.charset.StandardCharsets;

/** The HTTP/2 handler of an outbound peer connection. Owned by its channel's event loop. */
final class PeerClientHandler extends PeerHttp2Handler {
    private final PeerChannel channel;

    PeerClientHandler(Channel socket, PeerChannel channel) {
        super(/* server= */ false, PortKind.PEER, socket, channel.executor);
        this.channel = channel;
        trust();
        listen(new ResponseListener());
    }

    /** Whether the peer's limit of concurrent calls allows another. */
    boolean canOpenStream() {
        return established
                && socket.isActive()
                && !connection().goAwayReceived()
                && connection().local().canOpenStream();
    }

    void openStream(PeerStream stream) {
        int id = connection().local().incrementAndGetNextStreamId();
        if (id < 0) {
            abort(Http2Error.NO_ERROR, "the connection has used up its stream ids");
        }
        addStream(id, stream);
    }

    @Override
    void onEstablished() {
        channel.onConnected();
    }

    @Override
    void onClosed(Status reason) {
        channel.onClosed(this, reason);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            recordFailure(PeerErrorHandler.toStatus(handshake.cause()));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        recordFailure(PeerErrorHandler.toStatus(cause));
        NettyPlatform.closeSocket(socket);
    }

    /**
     * A connection that has taken no call fails the waiting ones, or they could connect forever.
     */
    private void drain() {
        boolean draining = connection().local().lastStreamCreated() > 0 && channel.tryDrain(this);
        if (!draining || connection().numActiveStreams() == 0) {
            NettyPlatform.closeSocket(socket);
        }
    }

    private final class ResponseListener extends FrameListener {
        @Override
        public void onStreamRemoved(Http2Stream stream) {
            executor.executeLater(channel::openWaitingCalls);
            if (connection().goAwayReceived()) {
                executor.executeLater(PeerClientHandler.this::drain);
            }
        }

        /** Netty then closes the streams that the GOAWAY does not cover. */
        @Override
        public void onGoAwayReceived(int lastStreamId, long code, ByteBuf debugData) {
            String reason =
                    "the peer sent GOAWAY with HTTP/2 error %s \"%s\""
                            .formatted(
                                    code,
                                    LogText.sanitize(
                                            debugData.toString(StandardCharsets.US_ASCII)));
            if (code != Http2Error.NO_ERROR.code() || lastStreamId == 0) {
                recordFailure(Status.UNAVAILABLE.withDescription(reason));
            }
            executor.executeLater(PeerClientHandler.this::drain);
        }
    }
}
