package io.jangada.frontend.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.grpc.Decompressor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.kv.Rules;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;

/**
 * Measures and parses the requests of one call. Both throw {@link StatusRuntimeException} for an
 * invalid request.
 *
 * @param messageBytesMax the limit for one request after decompression
 */
record RequestParser(
        Message prototype,
        @Nullable Decompressor decompressor,
        int messageBytesMax,
        long elementsMax) {
    /** Each level is a RequestOp and the request in it. Protobuf's default is 100 messages. */
    private static final int TXN_RECURSION_LIMIT = 2 * Rules.DEPTH_MAX;

    /** Protobuf has no exception type for its recursion limit. */
    private static final String TOO_DEEP = "too many levels of nesting";

    /** The heap that a message takes once it is parsed, and the elements among that. */
    record Cost(long bytes, long elements) {}

    /** Measures {@code message} without allocating its parsed form. */
    Cost measure(MessageDeframer.Message message) {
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

    private Cost measure(long length, CodedInputStream in) {
        Descriptor type = prototype.getDescriptorForType();
        long elements = RequestCost.countElements(in, type, elementsMax);
        if (elements > elementsMax) {
            throw RequestCost.tooManyElements(type, elementsMax);
        }
        return new Cost(RequestCost.of(length, elements), elements);
    }

    /** Parses a message that {@link #measure} has accepted. */
    Message parse(MessageDeframer.Message message) {
        if (!message.compressed()) {
            return parse(message.bytes().newCodedInput());
        }
        try (InputStream plain = decompress(message)) {
            return parse(CodedInputStream.newInstance(plain));
        } catch (IOException corrupt) {
            throw corruptCompression();
        }
    }

    private Message parse(CodedInputStream in) {
        boolean isTxn = prototype instanceof TxnRequest;
        if (isTxn) {
            in.setRecursionLimit(TXN_RECURSION_LIMIT);
        }
        // A view keeps the whole message, so only for requests of which the service keeps no field.
        in.enableAliasing(isTxn || prototype instanceof PutRequest);
        try {
            Message request = prototype.getParserForType().parseFrom(in);
            in.checkLastTagWas(0);
            return request;
        } catch (InvalidProtocolBufferException malformed) {
            throw isTxn && String.valueOf(malformed.getMessage()).contains(TOO_DEEP)
                    ? RequestErrors.TOO_MANY_OPERATIONS
                    : internal("Invalid protobuf byte sequence");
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
