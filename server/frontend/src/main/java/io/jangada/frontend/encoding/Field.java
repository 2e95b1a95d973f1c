package io.jangada.frontend.encoding;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

import java.nio.charset.StandardCharsets;

/** A field of a protobuf message, with what its encodings need at hand. Immutable. */
public final class Field {
    private static final int WIRE_TYPE_BITS = 3;

    final FieldDescriptor descriptor;
    final FieldDescriptor.Type type;

    /** The field's number, shifted as in a tag, whose lowest bits are the wire type. */
    final int tagBase;

    final boolean repeated;

    /** The JSON text that precedes the field's first value. */
    final byte[] jsonOpening;

    private final int tagBytes;

    public Field(Descriptor message, int number) {
        this.descriptor = message.findFieldByNumber(number);
        this.type = descriptor.getType();
        this.tagBase = number << WIRE_TYPE_BITS;
        this.repeated = descriptor.isRepeated();
        this.jsonOpening =
                ('"' + descriptor.getName() + (repeated ? "\":[" : "\":"))
                        .getBytes(StandardCharsets.UTF_8);
        this.tagBytes = CodedOutputStream.computeTagSize(number);
    }

    /** Returns the size in protobuf's encoding of {@link FieldWriter#writeNumber}. */
    public int sizeOfNumber(long value) {
        return value == 0 ? 0 : tagBytes + CodedOutputStream.computeUInt64SizeNoTag(value);
    }

    /** Returns the size in protobuf's encoding of {@link FieldWriter#writeBytes}. */
    public long sizeOfBytes(int length) {
        return omits(length) ? 0 : sizeOfMessage(length);
    }

    /** Returns the size in protobuf's encoding of a nested message with its tag and its length. */
    public long sizeOfMessage(long contentBytes) {
        return contentBytes + tagBytes + CodedOutputStream.computeUInt64SizeNoTag(contentBytes);
    }

    boolean omits(int length) {
        return length == 0 && !repeated;
    }
}
