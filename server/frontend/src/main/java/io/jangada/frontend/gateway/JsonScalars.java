package io.jangada.frontend.gateway;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads the value of a scalar field by protobuf's JSON mapping. */
final class JsonScalars {
    private static final Pattern ENUM_NUMBER = Pattern.compile("-?[0-9]{1,9}");

    /** Bounded, because converting a long number or a large exponent takes minutes. */
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?[0-9.]{1,64}([eE][-+]?[0-9]{1,3})?");

    private static final Pattern WHOLE_NUMBER = Pattern.compile("[-+]?[0-9]+");

    private JsonScalars() {}

    /**
     * Returns the value as protobuf's reflection takes it.
     *
     * @throws StatusRuntimeException if the next value does not fit {@code field}
     */
    static Object read(JsonReader reader, FieldDescriptor field) throws IOException {
        JsonToken token = reader.peek();
        try {
            return switch (field.getJavaType()) {
                case STRING -> text(reader, JsonToken.STRING);
                case BYTE_STRING -> decode(text(reader, JsonToken.STRING));
                case BOOLEAN ->
                        token == JsonToken.BOOLEAN
                                ? reader.nextBoolean()
                                : toBoolean(text(reader, JsonToken.STRING));
                case ENUM -> toEnum(text(reader, JsonToken.NUMBER), field.getEnumType());
                case INT -> toInteger(number(reader), field, Integer.SIZE).intValue();
                case LONG -> toInteger(number(reader), field, Long.SIZE).longValue();
                case FLOAT -> new BigDecimal(number(reader)).floatValue();
                case DOUBLE -> new BigDecimal(number(reader)).doubleValue();
                case MESSAGE -> throw mismatch(field, describe(field));
            };
        } catch (IllegalArgumentException | ArithmeticException _) {
            throw mismatch(field, describe(field));
        }
    }

    private static String describe(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> "a string";
            case BYTE_STRING -> "a base64 string";
            case BOOLEAN -> "true or false";
            case INT, LONG, FLOAT, DOUBLE -> "a number";
            case MESSAGE -> "an object";
            case ENUM -> {
                List<String> names =
                        field.getEnumType().getValues().stream()
                                .map(EnumValueDescriptor::getName)
                                .toList();
                yield "one of " + String.join(", ", names);
            }
        };
    }

    /** Reads a string, or the text of a token of the {@code other} type. */
    private static String text(JsonReader reader, JsonToken other) throws IOException {
        require(reader.peek() == JsonToken.STRING || reader.peek() == other);
        return reader.nextString();
    }

    private static String number(JsonReader reader) throws IOException {
        String text = text(reader, JsonToken.NUMBER);
        require(NUMBER.matcher(text).matches());
        return text;
    }

    private static BigInteger toInteger(String number, FieldDescriptor field, int bits) {
        // Initializing BigDecimal would slow down a member's first call.
        BigInteger whole =
                WHOLE_NUMBER.matcher(number).matches()
                        ? new BigInteger(number)
                        : new BigDecimal(number).toBigIntegerExact();
        boolean fits =
                switch (field.getType()) {
                    case UINT32, UINT64, FIXED32, FIXED64 ->
                            whole.signum() >= 0 && whole.bitLength() <= bits;
                    default -> whole.bitLength() < bits;
                };
        if (!fits) {
            throw mismatch(
                    field, "in the range of " + field.getType().name().toLowerCase(Locale.ROOT));
        }
        return whole;
    }

    private static boolean toBoolean(String text) {
        require(text.equals("true") || text.equals("false"));
        return text.equals("true");
    }

    /** A number that has no name passes, as it does over gRPC; the service decides about it. */
    private static EnumValueDescriptor toEnum(String text, EnumDescriptor type) {
        for (EnumValueDescriptor value : type.getValues()) {
            if (value.getName().equals(text)) {
                return value;
            }
        }
        require(ENUM_NUMBER.matcher(text).matches());
        return type.findValueByNumberCreatingIfUnknown(Integer.parseInt(text));
    }

    /** Takes both alphabets, missing padding, and the line breaks that many tools insert. */
    private static ByteString decode(String base64) {
        byte[] digits = base64.getBytes(StandardCharsets.ISO_8859_1);
        int length = 0;
        for (byte digit : digits) {
            switch (digit) {
                case '\n', '\r' -> {}
                case '-' -> digits[length++] = '+';
                case '_' -> digits[length++] = '/';
                default -> digits[length++] = digit;
            }
        }
        return UnsafeByteOperations.unsafeWrap(
                Base64.getDecoder().decode(ByteBuffer.wrap(digits, 0, length)));
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("the value does not fit its field");
        }
    }

    static StatusRuntimeException mismatch(FieldDescriptor field, String expected) {
        return invalid("field \"" + field.getName() + "\" must be " + expected);
    }

    static StatusRuntimeException invalid(String description) {
        return Status.INVALID_ARGUMENT.withDescription(description).asRuntimeException();
    }
}
