package io.jangada.frontend.http;

import io.jangada.frontend.http.codec.ConnectionLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Decodes HTTP/1 requests one at a time, so that pipelined ones wait as bytes, and charges their
 * heads. Owned by the connection's event loop.
 */
final class Http1Decoder extends HttpRequestDecoder {
    private static final int FIELD_BYTES = 160;

    private final ConnectionMeter meter;
    private final BooleanSupplier mayDecode;

    /** The largest head stays charged, because Netty's line buffer never shrinks. */
    private long chargedBytes = ConnectionMeter.HTTP1_BYTES;

    private long headBytes;
    private int fields;
    private boolean insideHead;
    private boolean ambiguous;

    Http1Decoder(ConnectionMeter meter, BooleanSupplier mayDecode) {
        super(ConnectionLimits.newHttp1Config());
        this.meter = meter;
        this.mayDecode = mayDecode;
    }

    boolean isInsideHead() {
        return insideHead;
    }

    int undecodedBytes() {
        return actualReadableBytes();
    }

    /**
     * Returns whether a proxy could have seen another end of a body. No request may follow then,
     * because it could be smuggled (RFC 9112, section 11.2).
     */
    boolean isFramingAmbiguous() {
        return ambiguous;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws Exception {
        if (!mayDecode.getAsBoolean()) {
            return;
        }
        int start = in.readerIndex();
        super.decode(context, in, out);
        Object last = out.isEmpty() ? null : out.getLast();
        int dataBytes = last instanceof HttpContent part ? part.content().readableBytes() : 0;
        headBytes += in.readerIndex() - start - dataBytes;
        long bytes = 3 * headBytes + (long) FIELD_BYTES * fields;
        if (bytes > chargedBytes && meter.tryGrow(bytes - chargedBytes)) {
            chargedBytes = bytes;
        }
        if (last != null) {
            insideHead = false;
            headBytes = 0;
            fields = 0;
        }
    }

    @Override
    protected HttpMessage createMessage(String[] requestLine) throws Exception {
        insideHead = true;
        return super.createMessage(requestLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        if (++fields > ConnectionLimits.HEADER_FIELDS_MAX) {
            throw new TooLongHttpHeaderException(
                    "more than " + ConnectionLimits.HEADER_FIELDS_MAX + " header fields");
        }
        return super.splitHeaderName(line, start, length);
    }

    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage request) {
        clearContentLength();
        request.headers().remove(HttpHeaderNames.CONTENT_LENGTH);
        ambiguous = true;
    }

    /** Netty would drop the pipelined requests at the end of the input. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        context.fireUserEventTriggered(event);
    }
}
