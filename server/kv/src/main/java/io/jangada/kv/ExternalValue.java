package io.jangada.kv;

import java.nio.ByteBuffer;

/** The content of a {@link Value} that has no array of its own, such as a part of a request. */
public interface ExternalValue {
    int size();

    /** Returns the bytes, which the caller must not modify. */
    byte[] read();

    default void writeTo(ByteBuffer target) {
        target.put(read());
    }
}
