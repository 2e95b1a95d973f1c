package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;

import org.jspecify.annotations.Nullable;

/**
 * Netty's encoder of headers, which remembers the blocks of the two constant sets that start and
 * end most responses. A block with one byte for each field only refers to the tables (RFC 7541,
 * section 6.1), so it stays valid until another block or a setting changes them. Owned by the
 * connection's event loop.
 */
final class CachingHeadersEncoder extends DefaultHttp2HeadersEncoder {
    /** The table has only a few entries; see {@link #isIndexed}. */
    static final int BUCKETS = 2;

    @SuppressWarnings("ArrayRecordComponent")
    private record Block(Http2Headers headers, byte[] bytes) {}

    private @Nullable Block newer;
    private @Nullable Block older;

    CachingHeadersEncoder() {
        super((name, _) -> !isIndexed(name), /* ignoreMaxHeaderListSize= */ false, BUCKETS);
    }

    /** Error texts and lengths vary, and the connection would keep each of them. */
    static boolean isIndexed(CharSequence name) {
        return Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)
                || HttpHeaderNames.CONTENT_TYPE.contentEquals(name)
                || "grpc-status".contentEquals(name);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The constant headers are shared objects.
    public void encodeHeaders(int streamId, Http2Headers headers, ByteBuf out)
            throws Http2Exception {
        if (newer != null && newer.headers == headers) {
            out.writeBytes(newer.bytes);
        } else if (older != null && older.headers == headers) {
            out.writeBytes(older.bytes);
        } else {
            encodeAndRemember(streamId, headers, out);
        }
    }

    private void encodeAndRemember(int streamId, Http2Headers headers, ByteBuf out)
            throws Http2Exception {
        Block kept = newer;
        forget();
        int start = out.writerIndex();
        super.encodeHeaders(streamId, headers, out);
        if (headers instanceof ReadOnlyHttp2Headers
                && out.writerIndex() - start == headers.size()) {
            older = kept;
            newer = new Block(headers, ByteBufUtil.getBytes(out, start, headers.size()));
        }
    }

    private void forget() {
        newer = null;
        older = null;
    }

    @Override
    public void maxHeaderTableSize(long bytes) throws Http2Exception {
        forget();
        super.maxHeaderTableSize(bytes);
    }

    @Override
    public void maxHeaderListSize(long bytes) throws Http2Exception {
        forget();
        super.maxHeaderListSize(bytes);
    }
}
