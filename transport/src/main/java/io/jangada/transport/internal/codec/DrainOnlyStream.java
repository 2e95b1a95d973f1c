package io.jangada.transport.internal.codec;

import io.grpc.Drainable;
import io.grpc.KnownLength;

import java.io.InputStream;

/** A marshaller's stream that serializes its message while gRPC drains it. */
public abstract class DrainOnlyStream extends InputStream implements KnownLength, Drainable {
    /** Never called: gRPC uses {@code drainTo} when compression is off. */
    @Override
    public final int read() {
        throw new UnsupportedOperationException("this message supports only drainTo, not read");
    }

    @Override
    public final int read(byte[] target, int offset, int length) {
        return read();
    }
}
