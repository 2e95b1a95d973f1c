package io.jangada.server.console;

import io.jangada.kv.Key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts keys to and from base64, their form in JSON. */
final class Base64Keys {
    private Base64Keys() {}

    static String encode(Key key) {
        return StandardCharsets.US_ASCII
                .decode(Base64.getEncoder().encode(key.buffer()))
                .toString();
    }

    /**
     * @throws IllegalArgumentException if the text is not base64
     */
    static Key decode(String text) {
        return Key.copyOf(ByteBuffer.wrap(Base64.getDecoder().decode(text)));
    }
}
