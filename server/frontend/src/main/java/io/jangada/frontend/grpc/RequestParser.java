package io.jangada.frontend.grpc;

import static io.jangada.frontend.encoding.MessageEncoder.GRPC_PREFIX_BYTES;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Decompressor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.frontend.call.RequestReader.Cost;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.kv.RequestValidator;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;

/**
 * Measures and parses the requests of one method. Both throw {@link StatusRuntimeException} for an
 * invalid request. Thread-safe.
 */
final class RequestParser {

    /** Each level is a RequestOp and the request in it. Protobuf's default is 100 messages. */
    private static final int TXN_RECURSION_LIMIT = 2 * RequestValidator.DEPTH_MAX;

    /** Protobuf has no exception type for its recursion limit. */
    private static final String TOO_DEEP = "too many levels of nesting";

    private static final String CORRUPT_COMPRESSION =
            "grpc: failed to decompress the received message";

    /** The limit for one request, before and after decompression. */
    final int messageBytesMax;

    private final Message prototype;
    private final Parser<? extends Message> parser;

    /** False if the parsed form is one object, whatever the request contains. */
    private final boolean hasElements;

    RequestParser(Message prototype, int messageBytesMax) {
        this.prototype = prototype;
        this.messageBytesMax = messageBytesMax;
        // Only a status request has a use for unknown fields; see StatusStopCheck.
        this.hasElements =
                prototype instanceof StatusRequest
                        || prototype.getDescriptorForType().getFields().stream()
                                .anyMatch(RequestCost::isElement);
        this.parser =
                hasElements
                        ? prototype.getParserForType()
                        : DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
    }

    /** Whether a body is one uncompressed message, so short that its call's memory covers it. */
    boolean isShort(ByteBuf body) {
        int start = body.readerIndex();
        int length = body.readableBytes() - GRPC_PREFIX_BYTES;
        return length >= 0
                && length <= messageBytesMax
                && length <= RequestCost.INCLUDED_LENGTH_MAX
                && body.getByte(start) == 0
                && body.getInt(start + 1) == length;
    }

    /**
     * Parses a {@linkplain #isShort short} body, or returns null if its elements take too much
     * memory. It does not move the index of {@code body}.
     */
    @Nullable Message tryParseShort(ByteBuf body) {
        byte[] array = new byte[body.readableBytes() - GRPC_PREFIX_BYTES];
        body.getBytes(body.readerIndex() + GRPC_PREFIX_BYTES, array);
        ByteString message = UnsafeByteOperations.unsafeWrap(array);
        return hasElements
                        && measure(message, null, Integer.MAX_VALUE).bytes()
                                > CallMemory.INCLUDED_BYTES
                ? null
                : parse(message, null);
    }

    /**
     * Measures {@code message} without allocating its parsed form.
     *
     * @param decompressor null if the message is not compressed
     */
    Cost measure(ByteString message, @Nullable Decompressor decompressor, long elementsMax) {
        if (decompressor == null) {
            return Cost.of(message.size(), countElements(message.newCodedInput(), elementsMax));
        }
        try (InputStream forLength = decompressor.decompress(message.newInput());
                InputStream plain = decompressor.decompress(message.newInput())) {
            long length = forLength.skip(messageBytesMax);
            if (forLength.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "grpc: received message after decompression larger than max "
                                        + messageBytesMax)
                        .asRuntimeException();
            }
            return Cost.of(length, countElements(CodedInputStream.newInstance(plain), elementsMax));
        } catch (IOException _) {
            throw internal(CORRUPT_COMPRESSION);
        }
    }

    private long countElements(CodedInputStream in, long elementsMax) {
        Descriptor type = prototype.getDescriptorForType();
        long elements = hasElements ? RequestCost.countElements(in, type, elementsMax) : 0;
        if (elements > elementsMax) {
            throw RequestCost.tooManyElements(type, elementsMax);
        }
        return elements;
    }

    /** Parses a message that {@link #measure} has accepted. */
    Message parse(ByteString message, @Nullable Decompressor decompressor) {
        if (decompressor == null) {
            return parse(message.newCodedInput());
        }
        try (InputStream plain = decompressor.decompress(message.newInput())) {
            return parse(CodedInputStream.newInstance(plain));
        } catch (IOException _) {
            throw internal(CORRUPT_COMPRESSION);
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
            Message request = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return request;
        } catch (InvalidProtocolBufferException malformed) {
            throw isTxn && String.valueOf(malformed.getMessage()).contains(TOO_DEEP)
                    ? RequestErrors.TOO_MANY_OPERATIONS
                    : internal("Invalid protobuf byte sequence");
        }
    }

    static StatusRuntimeException internal(String description) {
        return Status.INTERNAL.withDescription(description).asRuntimeException();
    }
}
