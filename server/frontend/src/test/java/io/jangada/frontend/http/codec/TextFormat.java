package io.jangada.frontend.http.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;

/** Responses whose message is a string. */
public final class TextFormat extends ResponseFormat {
    public static final String HEADERS = "\u0088";
    public static final String TRAILERS = "\0\1a\1b";

    public TextFormat() {
        super(HEADERS.getBytes(ISO_8859_1), TRAILERS.getBytes(ISO_8859_1));
    }

    @Override
    public void encode(Object message, ByteBuffer body) {
        body.put(message.toString().getBytes(ISO_8859_1));
    }
}
