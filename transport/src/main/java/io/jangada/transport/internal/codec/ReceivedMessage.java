package io.jangada.transport.internal.codec;

import io.grpc.KnownLength;
import io.jangada.raft.Bytes;

import java.io.ByteArrayInputStream;

/** A received gRPC message in an array of its own, which a marshaller takes without a copy. */
public final class ReceivedMessage extends ByteArrayInputStream implements KnownLength {
    /** The caller must not use {@code message} again. */
    public ReceivedMessage(byte[] message) {
        super(message);
    }

    Bytes bytes() {
        return Bytes.owned(buf);
    }
}
