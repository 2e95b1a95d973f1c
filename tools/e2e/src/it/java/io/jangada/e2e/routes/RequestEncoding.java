package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * Writes the parts of a request. The results share their bytes, so a test can hold hundreds of the
 * largest requests.
 */
enum RequestEncoding {
    PROTOBUF {
        @Override
        ByteString message(List<ByteString> fields) {
            return ByteString.copyFrom(fields);
        }

        @Override
        ByteString field(FieldDescriptor field, ByteString value, int count) {
            return repeat(
                    tagged(field.getNumber(), field.getLiteType().getWireType(), value), count);
        }

        @Override
        ByteString unknownField(ByteString value, int count) {
            return repeat(tagged(UNKNOWN_NUMBER, LENGTH_DELIMITED, value), count);
        }

        @Override
        ByteString text(ByteString text, boolean binary) {
            return text;
        }

        @Override
        ByteString number(long number) {
            ByteBuffer varint = ByteBuffer.allocate(10);
            long rest = number;
            for (; rest >= 0x80; rest >>= 7) {
                varint.put((byte) (rest | 0x80));
            }
            return ByteString.copyFrom(varint.put((byte) rest).flip());
        }

        @Override
        ByteString trueValue() {
            return number(1);
        }

        private ByteString tagged(long fieldNumber, int wireType, ByteString value) {
            ByteString length =
                    wireType == LENGTH_DELIMITED ? number(value.size()) : ByteString.EMPTY;
            return number((fieldNumber << 3) | wireType).concat(length).concat(value);
        }
    },
    JSON {
        @Override
        ByteString message(List<ByteString> fields) {
            return enclose(
                    "{",
                    fields.stream()
                            .reduce((left, right) -> left.concat(enclose(",", right, "")))
                            .orElse(ByteString.EMPTY),
                    "}");
        }

        @Override
        ByteString field(FieldDescriptor field, ByteString value, int count) {
            return enclose(
                    '"' + field.getName() + "\":",
                    field.isRepeated() ? array(value, count) : value,
                    "");
        }

        @Override
        ByteString unknownField(ByteString value, int count) {
            return enclose("\"unknown\":", array(value, count), "");
        }

        @Override
        ByteString text(ByteString text, boolean binary) {
            return enclose(
                    "\"",
                    binary
                            ? ByteString.copyFrom(Base64.getEncoder().encode(text.toByteArray()))
                            : text,
                    "\"");
        }

        @Override
        ByteString number(long number) {
            return ByteString.copyFromUtf8(Long.toString(number));
        }

        @Override
        ByteString trueValue() {
            return ByteString.copyFromUtf8("true");
        }

        private ByteString array(ByteString value, int count) {
            return enclose("[", repeat(enclose("", value, ","), count - 1).concat(value), "]");
        }

        private ByteString enclose(String before, ByteString value, String after) {
            return ByteString.copyFromUtf8(before)
                    .concat(value)
                    .concat(ByteString.copyFromUtf8(after));
        }
    };

    /** The highest field number whose tag is one byte. No request uses it. */
    private static final int UNKNOWN_NUMBER = 15;

    private static final int LENGTH_DELIMITED = 2;
    private static final int BLOCK_BYTES = 16 << 10;

    abstract ByteString message(List<ByteString> fields);

    abstract ByteString field(FieldDescriptor field, ByteString value, int count);

    abstract ByteString unknownField(ByteString value, int count);

    abstract ByteString text(ByteString text, boolean binary);

    abstract ByteString number(long number);

    abstract ByteString trueValue();

    static ByteString repeat(ByteString part, int count) {
        if (count <= 1) {
            return count == 1 ? part : ByteString.EMPTY;
        }
        ByteString twice = part.concat(part);
        ByteString block =
                twice.size() <= BLOCK_BYTES ? ByteString.copyFrom(twice.toByteArray()) : twice;
        return repeat(block, count / 2).concat(repeat(part, count % 2));
    }
}
