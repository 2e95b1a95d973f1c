package io.jangada.frontend.gateway;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;

import io.grpc.StatusRuntimeException;
import io.jangada.frontend.admission.RequestCost;
import io.jangada.frontend.admission.RequestErrors;
import io.jangada.kv.RequestValidator;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;

/**
 * Parses one request by protobuf's JSON mapping, from Gson's tokens. Protobuf's own parser first
 * builds a tree of the whole text, which cannot be counted, and stops at 50 nested transactions.
 * Unknown fields are skipped, as in etcd.
 */
final class JsonRequestParser {
    /** Each level of a transaction is an operation and the request in it. */
    private static final int DEPTH_MAX = 2 * RequestValidator.DEPTH_MAX;

    /** etcd rejects a byte order mark too, and Gson can loop forever after several of them. */
    private static final ByteString BYTE_ORDER_MARK = ByteString.copyFromUtf8("\uFEFF");

    /** Up to this size, a copy of the text is smaller than a decoder's buffer. */
    private static final int COPIED_BYTES_MAX = 8 << 10;

    private final ByteString text;
    private final Message prototype;
    private final long elementsMax;
    private final JsonReader reader;
    private long elements;

    JsonRequestParser(ByteString text, Message prototype, long elementsMax) {
        this.text = text;
        this.prototype = prototype;
        this.elementsMax = elementsMax;
        Reader characters =
                text.size() <= COPIED_BYTES_MAX
                        ? new StringReader(text.toStringUtf8())
                        : new InputStreamReader(text.newInput(), StandardCharsets.UTF_8);
        this.reader = new JsonReader(characters);
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(JsonSplitter.DEPTH_MAX);
    }

    /**
     * Returns the request.
     *
     * @throws StatusRuntimeException if it is invalid; the text names the field, never its value
     */
    Message parse() {
        if (text.startsWith(BYTE_ORDER_MARK)) {
            throw JsonScalars.invalid("invalid character 'ï' looking for beginning of value");
        }
        try {
            if (reader.peek() != JsonToken.BEGIN_OBJECT) {
                throw JsonScalars.invalid("the request must be an object");
            }
            return prototype instanceof Struct
                    ? readStruct()
                    : readMessage(prototype.newBuilderForType(), 0);
        } catch (IOException malformed) {
            throw JsonScalars.invalid(
                    "the request is not valid JSON, or is nested more than %d levels deep"
                            .formatted(JsonSplitter.DEPTH_MAX));
        }
    }

    /** Returns how many elements were parsed, as {@link RequestCost} counts them. */
    long elements() {
        return elements;
    }

    private void countElement() {
        if (++elements > elementsMax) {
            throw RequestCost.tooManyElements(prototype.getDescriptorForType(), elementsMax);
        }
    }

    private Message readMessage(Message.Builder message, int depth) throws IOException {
        if (depth > DEPTH_MAX) {
            throw RequestErrors.TOO_MANY_OPERATIONS;
        }
        reader.beginObject();
        while (reader.hasNext()) {
            FieldDescriptor field = find(message.getDescriptorForType(), reader.nextName());
            if (field == null || reader.peek() == JsonToken.NULL) {
                reader.skipValue();
            } else {
                readField(message, field, depth);
            }
        }
        reader.endObject();
        return message.build();
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    /** A field that occurs twice has its last value. */
    private void readField(Message.Builder message, FieldDescriptor field, int depth)
            throws IOException {
        FieldDescriptor chosen =
                field.getContainingOneof() == null
                        ? null
                        : message.getOneofFieldDescriptor(field.getContainingOneof());
        if (chosen != null && !chosen.equals(field)) {
            throw JsonScalars.invalid(
                    "fields \"%s\" and \"%s\" exclude each other"
                            .formatted(chosen.getName(), field.getName()));
        }
        if (!field.isRepeated()) {
            message.setField(field, readValue(message, field, depth));
            return;
        }
        if (reader.peek() != JsonToken.BEGIN_ARRAY) {
            throw JsonScalars.mismatch(field, "an array");
        }
        message.clearField(field);
        reader.beginArray();
        while (reader.hasNext()) {
            message.addRepeatedField(field, readValue(message, field, depth));
        }
        reader.endArray();
    }

    private Object readValue(Message.Builder parent, FieldDescriptor field, int depth)
            throws IOException {
        boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        if (RequestCost.isElement(field)) {
            countElement();
        }
        return nested && reader.peek() == JsonToken.BEGIN_OBJECT
                ? readMessage(parent.newBuilderForField(field), depth + 1)
                : JsonScalars.read(reader, field);
    }

    /** The console's own requests have only scalars. Any other value is left without a kind. */
    private Struct readStruct() throws IOException {
        Struct.Builder struct = Struct.newBuilder();
        reader.beginObject();
        while (reader.hasNext()) {
            countElement();
            String name = reader.nextName();
            Value.Builder value = Value.newBuilder();
            switch (reader.peek()) {
                case STRING -> value.setStringValue(reader.nextString());
                case NUMBER -> value.setNumberValue(reader.nextDouble());
                case BOOLEAN -> value.setBoolValue(reader.nextBoolean());
                default -> reader.skipValue();
            }
            struct.putFields(name, value.build());
        }
        reader.endObject();
        return struct.build();
    }
}
