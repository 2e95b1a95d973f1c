package io.jangada.frontend.http.codec;

import java.nio.ByteBuffer;

/** What all successful responses of a protocol share: headers, trailers and the body's encoding. */
public abstract class ResponseFormat {
    final byte[] headerBlock;
    final byte[] trailerBlock;

    /** The blocks are in HPACK's encoding, and neither use nor change its dynamic table. */
    protected ResponseFormat(byte[] headerBlock, byte[] trailerBlock) {
        this.headerBlock = headerBlock;
        this.trailerBlock = trailerBlock;
    }

    /** Fills all of {@code body} with the encoded message, or throws. */
    public abstract void encode(Object message, ByteBuffer body);
}
