package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import java.nio.ByteBuffer;

/**
 * Follows the frame boundaries in what a client sends. Netty reports neither a partial frame nor
 * the frames that it ignores. Owned by the connection's event loop.
 */
public final class Http2FrameScanner {
    private static final int PREFACE_BYTES = 24;

    public interface Listener {
        void onFrameHeader(byte type, int streamId, int payloadBytes);
    }

    private final Listener listener;
    private final ByteBuffer header = ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH);
    private int missingBytes = PREFACE_BYTES;
    private int headerBlockBytes;
    private boolean expectsContinuation;
    private boolean partial = true;

    public Http2FrameScanner(Listener listener) {
        this.listener = listener;
    }

    /** Looks at the next bytes of the connection without consuming them. */
    public void scan(ByteBuf data) {
        for (int at = data.readerIndex(); at < data.writerIndex(); ) {
            if (missingBytes > 0) {
                int skipped = Math.min(missingBytes, data.writerIndex() - at);
                missingBytes -= skipped;
                at += skipped;
            } else if (!header.put(data.getByte(at++)).hasRemaining()) {
                readHeader();
            }
        }
        boolean insidePayload = missingBytes > 0 || expectsContinuation;
        partial = insidePayload || header.position() > 0;
        if (!insidePayload) {
            headerBlockBytes = 0;
        }
    }

    private void readHeader() {
        header.clear();
        missingBytes = header.getInt(0) >>> Byte.SIZE;
        byte type = header.get(3);
        boolean hasHeaders =
                type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
        if (!expectsContinuation) {
            headerBlockBytes = 0;
        }
        expectsContinuation = hasHeaders && (header.get(4) & Http2Flags.END_HEADERS) == 0;
        if (expectsContinuation) {
            headerBlockBytes += Math.min(missingBytes, Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
        }
        listener.onFrameHeader(type, header.getInt(5) & Integer.MAX_VALUE, missingBytes);
    }

    /** Returns whether the client owes the rest of a frame or of a header block. */
    public boolean isPartial() {
        return partial;
    }

    /** Returns the size of the fragments that wait for the end of their header block. */
    public int headerBlockBytes() {
        return headerBlockBytes;
    }
}
