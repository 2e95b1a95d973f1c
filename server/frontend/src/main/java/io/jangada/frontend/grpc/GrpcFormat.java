package io.jangada.frontend.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;

import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.jangada.frontend.http.codec.ResponseFormat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * A successful response with one message: a protobuf object, its bytes or a {@link MessagePart}.
 */
final class GrpcFormat extends ResponseFormat {
    /** Entry 8 of the static table, ":status: 200", and entry 31, "content-type", with a value. */
    private static final String HEADERS = "\u0088\u000f\u0010\u0010application/grpc";

    private static final String TRAILERS = "\u0000\u000bgrpc-status\u00010";

    static final GrpcFormat INSTANCE = new GrpcFormat();

    private GrpcFormat() {
        super(HEADERS.getBytes(ISO_8859_1), TRAILERS.getBytes(ISO_8859_1));
    }

    @Override
    public void encode(Object message, ByteBuffer body) {
        int length = body.remaining() - MessageEncoder.GRPC_PREFIX_BYTES;
        body.put((byte) 0).putInt(length);
        if (message instanceof byte[] encoded) {
            body.put(encoded);
            return;
        }
        if (message instanceof MessagePart part) {
            MessageEncoder.writeProtobuf(part, body);
            return;
        }
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(body);
            ((MessageLite) message).writeTo(out);
            out.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(
                    "the response is longer than its computed size", impossible);
        }
    }
}
