package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

/** Netty's encoder of headers, with a small table. Owned by the connection's event loop. */
final class ResponseHeadersEncoder extends DefaultHttp2HeadersEncoder {
    /** The table has only a few entries; see {@link #isIndexed}. */
    private static final int BUCKETS = 2;

    /** Whether the next block may have to announce the table's size (RFC 7541, section 4.2). */
    boolean owesSizeUpdate;

    ResponseHeadersEncoder() {
        super((name, _) -> !isIndexed(name), /* ignoreMaxHeaderListSize= */ false, BUCKETS);
    }

    /** Error texts and lengths vary, and the connection would keep each of them. */
    private static boolean isIndexed(CharSequence name) {
        return Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)
                || HttpHeaderNames.CONTENT_TYPE.contentEquals(name)
                || "grpc-status".contentEquals(name);
    }

    @Override
    public void encodeHeaders(int streamId, Http2Headers headers, ByteBuf out)
            throws Http2Exception {
        super.encodeHeaders(streamId, headers, out);
        owesSizeUpdate = false;
    }

    @Override
    public void maxHeaderTableSize(long bytes) throws Http2Exception {
        super.maxHeaderTableSize(bytes);
        owesSizeUpdate = true;
    }
}
