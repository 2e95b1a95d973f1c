package io.jangada.transport.internal.codec;

import io.grpc.KnownLength;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A marshaller's stream that can write its message straight into a socket's buffer. */
public interface WritableMessage extends KnownLength {
    /** Writes the message to a big-endian buffer that has room for {@link #available} bytes. */
    void writeTo(ByteBuffer target) throws IOException;
}
