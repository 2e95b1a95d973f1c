package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.jangada.frontend.memory.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Serves one HTTP/1.1 connection, one request at a time. It stops reading while a pipelined request
 * or a paused body waits. Owned by the connection's event loop.
 */
final class Http1Handler extends ChannelInboundHandlerAdapter implements ConnectionMeter.Protocol {
    static final long HALF_CLOSED_POLL_MILLIS = 100;

    private final ClientConnection connection;
    private final Http1Decoder decoder;
    private @Nullable Http1Exchange current;
    private boolean handling;
    private boolean inputEnded;
    private boolean draining;
    private boolean closed;

    private Http1Handler(ClientConnection connection) {
        this.connection = connection;
        this.decoder = new Http1Decoder(connection.meter, this::acceptsInput);
    }

    /** Returns the handlers of a new connection, in the order of the pipeline. */
    static List<ChannelHandler> newHandlers(ClientConnection connection) {
        if (connection.channel.config() instanceof DuplexChannelConfig socket) {
            socket.setAllowHalfClosure(true);
        }
        Http1Handler http1 = new Http1Handler(connection);
        return List.of(new HttpResponseEncoder(), http1.decoder, http1);
    }

    private boolean acceptsInput() {
        return !closed && (current == null || !current.body().isComplete());
    }

    /** A request's body has a transfer of its own. */
    @Override
    public boolean awaitsInput(boolean hasUndecodedInput) {
        return current == null && (hasUndecodedInput || decoder.isInsideHead());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        handling = true;
        try {
            if (!closed && message instanceof HttpObject part) {
                handle(part);
            } else if (!closed && current != null && message instanceof ByteBuf ofWebSocket) {
                int _ = current.body().receive(ofWebSocket);
            }
        } finally {
            handling = false;
            ReferenceCountUtil.release(message);
        }
        boolean _ = finishExchange();
        updateReading();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        updateReading();
    }

    /** Handles what has arrived, as far as the current exchange allows. */
    void advance() {
        if (handling) {
            return;
        }
        if (finishExchange() && connection.meter.decodeWaitingInput()) {
            closeIfInputIsMissing();
        }
        updateReading();
    }

    /** A few waiting bytes do not stop the reading, which notices a client that has gone. */
    private void updateReading() {
        if (!closed) {
            boolean blocked =
                    acceptsInput()
                            ? current != null && current.body().hasBacklog()
                            : decoder.undecodedBytes() > ConnectionLimits.PIPELINED_BYTES_MAX;
            connection.channel.config().setAutoRead(!blocked);
        }
    }

    /** Retires the current exchange if it is done, and returns whether it was. */
    private boolean finishExchange() {
        Http1Exchange exchange = current;
        if (exchange == null || !exchange.body().isComplete() || !exchange.hasEnded()) {
            return false;
        }
        current = null;
        if (isLastRequest() || !exchange.keepsConnection()) {
            close();
        }
        return true;
    }

    private void closeIfInputIsMissing() {
        if (inputEnded && acceptsInput()) {
            close();
        }
    }

    /**
     * A client that has ended its input may wait for its responses, or may have gone. Only a write
     * tells which, so a call that may stay silent, such as a watch or a lock, ends as in etcd.
     */
    private void checkHalfClosed(long earlierWrites, long silentMillis) {
        Http1Exchange exchange = current;
        if (closed || exchange == null) {
            return;
        }
        long writes = connection.writes();
        long silent = writes == earlierWrites ? silentMillis : 0;
        boolean staysOpen =
                connection.memory.usedBytes(MemoryKind.STREAMS) > 0
                        && !VitalRoutes.contains(exchange.target());
        if (staysOpen || silent > TimeUnit.SECONDS.toMillis(Transfer.IDLE_SECONDS_MAX)) {
            connection.evict();
        } else {
            Runnable again = () -> checkHalfClosed(writes, silent + HALF_CLOSED_POLL_MILLIS);
            connection.runAfter(HALF_CLOSED_POLL_MILLIS, again);
        }
    }

    private void handle(HttpObject part) {
        if (part instanceof HttpRequest request) {
            if (!connection.entry.tryBeginCall()) {
                close();
                return;
            }
            current = new Http1Exchange(connection, request, this);
            current.whenEnded(connection.entry::endCall);
            current.begin();
        }
        Http1Exchange exchange = current;
        if (exchange == null) {
            return;
        }
        if (part.decoderResult().isFailure()) {
            exchange.rejectMalformed(part.decoderResult().cause());
        } else if (part instanceof HttpContent content) {
            int _ = exchange.body().receive(content.content());
            if (content instanceof LastHttpContent) {
                exchange.body().receiveEnd();
            }
        }
    }

    boolean isLastRequest() {
        return draining || decoder.isFramingAmbiguous();
    }

    private void close() {
        closed = true;
        ChannelFuture _ = connection.channel.close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ClientConnection.Event.DRAIN) {
            draining = true;
            connection.runAfter(ClientConnection.DRAIN_MILLIS, this::closeIfIdle);
        } else if (event instanceof ChannelInputShutdownEvent && !inputEnded) {
            inputEnded = true;
            closeIfInputIsMissing();
            checkHalfClosed(connection.writes(), 0);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    /** HTTP/1.1 cannot announce a shutdown, so an idle connection is closed after a short delay. */
    private void closeIfIdle() {
        if (current == null || current.hasEnded()) {
            close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        if (current != null) {
            current.end();
        }
        context.fireChannelInactive();
    }
}
