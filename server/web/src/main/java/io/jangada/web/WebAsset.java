package io.jangada.web;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/** One static file: a page, a script, a style sheet or an image. Immutable. */
public final class WebAsset {
    private final String contentType;
    private final byte[] content;
    private final String etag;

    WebAsset(String contentType, byte[] content) {
        this.contentType = contentType;
        this.content = content;
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        this.etag =
                "\"%s-%s\""
                        .formatted(
                                HexFormat.of().toHexDigits((int) checksum.getValue()),
                                content.length);
    }

    /** Returns the value for the {@code Content-Type} header. */
    public String contentType() {
        return contentType;
    }

    /** Returns a read-only view of the file's bytes. */
    public ByteBuffer content() {
        return ByteBuffer.wrap(content).asReadOnlyBuffer();
    }

    /** Returns the value for the {@code ETag} header, with its quotes. */
    public String etag() {
        return etag;
    }
}
