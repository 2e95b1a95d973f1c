package io.jangada.transport.internal.mux;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.transport.internal.socket.GrpcSockets;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The body of a packet that opens or closes a call.
 *
 * @param number the group, or the status code
 * @param text the method's full name, or the status description
 * @param metadata the headers, or the trailers
 */
record CallHeader(long number, String text, Metadata metadata) {
    /** A refusal may quote two initial clusters. */
    static final int BYTES_MAX = 2 * GrpcSockets.HEADER_BYTES_MAX;

    private static final int DESCRIPTION_CHARACTERS_MAX = BYTES_MAX / 4;

    /** gRPC logs a stack trace for certain other names. */
    private static final String NAME_PREFIX = "jangada-";

    static Packet close(long id, Status status, Metadata trailers) {
        String text = Objects.requireNonNullElse(status.getDescription(), "");
        String shortened = text.substring(0, Math.min(text.length(), DESCRIPTION_CHARACTERS_MAX));
        return new CallHeader(status.getCode().value(), shortened, trailers)
                .toPacket(Packet.Kind.CLOSE, id);
    }

    Status status() {
        return Status.fromCodeValue((int) number).withDescription(text.isEmpty() ? null : text);
    }

    Packet toPacket(Packet.Kind kind, long id) {
        List<Bytes> fields = new ArrayList<>();
        fields.add(Bytes.utf8(text));
        for (String name : metadata.keys()) {
            fields.add(Bytes.utf8(name));
            fields.add(
                    isBinary(name)
                            ? Bytes.owned(Objects.requireNonNull(metadata.get(binaryKey(name))))
                            : Bytes.utf8(Objects.requireNonNull(metadata.get(textKey(name)))));
        }
        byte[] body =
                new byte
                        [Long.BYTES
                                + fields.stream()
                                        .mapToInt(field -> Integer.BYTES + field.size())
                                        .sum()];
        ByteBuffer out = ByteBuffer.wrap(body).putLong(number);
        fields.forEach(field -> field.writeTo(out.putInt(field.size())));
        return Packet.of(kind, id, body);
    }

    static CallHeader decode(Packet packet) throws Malformed {
        if (packet.bodyBytes() > BYTES_MAX) {
            throw new Malformed("a call header has more than " + BYTES_MAX + " bytes");
        }
        try {
            ByteBuffer in = ByteBuffer.wrap(packet.body().readAllBytes());
            CallHeader header = new CallHeader(in.getLong(), readText(in), new Metadata());
            while (in.hasRemaining()) {
                String name = readText(in);
                if (!name.startsWith(NAME_PREFIX)) {
                    throw new Malformed("a call header has a name without " + NAME_PREFIX);
                }
                if (isBinary(name)) {
                    header.metadata.put(binaryKey(name), readField(in));
                } else {
                    header.metadata.put(textKey(name), readText(in));
                }
            }
            return header;
        } catch (IOException | BufferUnderflowException | IllegalArgumentException invalid) {
            throw new Malformed("a call header is truncated, or has an invalid name");
        }
    }

    private static String readText(ByteBuffer in) throws Malformed {
        return Bytes.owned(readField(in)).text();
    }

    private static byte[] readField(ByteBuffer in) throws Malformed {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new Malformed("a call header has a field of the invalid length " + length);
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }

    private static boolean isBinary(String name) {
        return name.endsWith(Metadata.BINARY_HEADER_SUFFIX);
    }

    private static Metadata.Key<byte[]> binaryKey(String name) {
        return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
    }

    private static Metadata.Key<String> textKey(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
