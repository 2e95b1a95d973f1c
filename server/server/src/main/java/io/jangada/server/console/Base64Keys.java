package io.jangada.server.console;

import io.jangada.kv.Key;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts keys to base64, their form in JSON. */
final class Base64Keys {
    private Base64Keys() {}

    static String encode(Key key) {
        return StandardCharsets.US_ASCII
                .decode(Base64.getEncoder().encode(key.buffer()))
                .toString();
    }
}
