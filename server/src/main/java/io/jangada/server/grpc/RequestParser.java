package io.jangada.server.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;

import io.grpc.Decompressor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.jangada.server.admission.RequestCost;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/**
 * Measures and parses the requests of one call. Both throw {@link StatusRuntimeException} for an
 * invalid request.
 *
 * @param messageBytesMax the limit for one request after decompression
 */
record RequestParser(
        MethodDescriptor<Object, Object> method,
        @Nullable Decompressor decompressor,
        int messageBytesMax,
        long elementsMax) {

    /** Returns the heap that {@code message} takes once it is parsed, without allocating it. */
    long measure(MessageDeframer.Message message) {
        if (!message.compressed()) {
            return measure(message.bytes().size(), message.bytes().newCodedInput());
        }
        try (InputStream forLength = decompress(message);
                InputStream forElements = decompress(message)) {
            long length = forLength.skip(messageBytesMax);
            if (forLength.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "grpc: received message after decompression larger than max "
                                        + messageBytesMax)
                        .asRuntimeException();
            }
            return measure(length, CodedInputStream.newInstance(forElements));
        } catch (IOException corrupt) {
            throw corruptCompression();
        }
    }

    private long measure(long length, CodedInputStream in) {
        Descriptor type = requestType();
        long elements = RequestCost.countElements(in, type, elementsMax);
        if (elements > elementsMax) {
            throw RequestCost.tooManyElements(type, elementsMax);
        }
        return RequestCost.of(length, elements);
    }

    private Descriptor requestType() {
        return prototype() instanceof Message prototype
                ? prototype.getDescriptorForType()
                : ((ProtoMethodDescriptorSupplier)
                                Objects.requireNonNull(method.getSchemaDescriptor()))
                        .getMethodDescriptor()
                        .getInputType();
    }

    private @Nullable Object prototype() {
        return method.getRequestMarshaller()
                        instanceof MethodDescriptor.PrototypeMarshaller<?> protobuf
                ? protobuf.getMessagePrototype()
                : null;
    }

    /** Parses a message that {@link #measure} has accepted. */
    Object parse(MessageDeframer.Message message) {
        if (message.compressed()) {
            try (InputStream plain = decompress(message)) {
                return method.parseRequest(plain);
            } catch (IOException corrupt) {
                throw corruptCompression();
            }
        }
        try {
            return prototype() instanceof MessageLite prototype
                    ? prototype.getParserForType().parseFrom(message.bytes())
                    : method.parseRequest(message.bytes().newInput());
        } catch (InvalidProtocolBufferException malformed) {
            throw internal("Invalid protobuf byte sequence");
        }
    }

    private InputStream decompress(MessageDeframer.Message message) throws IOException {
        if (decompressor == null) {
            throw internal("grpc: compressed flag set with identity or empty encoding");
        }
        return decompressor.decompress(message.bytes().newInput());
    }

    private static StatusRuntimeException corruptCompression() {
        return internal("grpc: failed to decompress the received message");
    }

    static StatusRuntimeException internal(String description) {
        return Status.INTERNAL.withDescription(description).asRuntimeException();
    }
}
