package io.jangada.transport.internal.codec;

import io.grpc.MethodDescriptor;
import io.jangada.raft.Bytes;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The gRPC marshaller for messages that are already encoded. gRPC limits their size. */
public enum BytesMarshaller implements MethodDescriptor.Marshaller<Bytes> {
    INSTANCE;

    @Override
    public InputStream stream(Bytes message) {
        return new ByteArrayInputStream(message.toArray());
    }

    @Override
    public Bytes parse(InputStream stream) {
        try {
            return Bytes.owned(stream.readAllBytes());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
