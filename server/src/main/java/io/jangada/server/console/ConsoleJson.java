package io.jangada.server.console;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.LongSerializationPolicy;
import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;

import io.jangada.raft.Bytes;

/**
 * Converts the console's records to JSON. A {@code long} becomes a string, as in the gateway,
 * because JavaScript's numbers have only 53 bits. A component that is null is left out.
 */
final class ConsoleJson {
    private static final Gson GSON =
            new GsonBuilder().setLongSerializationPolicy(LongSerializationPolicy.STRING).create();

    private ConsoleJson() {}

    /** Returns the record as a message that the gateway prints as plain JSON. */
    static Struct toStruct(Record value) {
        return toValue(GSON.toJsonTree(value)).getStructValue();
    }

    static Bytes encode(Record value) {
        return Bytes.utf8(GSON.toJson(value));
    }

    /**
     * Ignores unknown fields, which a later release may send.
     *
     * @throws com.google.gson.JsonParseException if the text does not fit the type
     */
    static <T extends Record> T decode(Bytes json, Class<T> type) {
        return GSON.fromJson(json.text(), type);
    }

    private static Value toValue(JsonElement json) {
        Value.Builder value = Value.newBuilder();
        if (json.isJsonObject()) {
            Struct.Builder struct = Struct.newBuilder();
            json.getAsJsonObject()
                    .asMap()
                    .forEach((name, field) -> struct.putFields(name, toValue(field)));
            return value.setStructValue(struct).build();
        }
        if (json.isJsonArray()) {
            ListValue.Builder list = ListValue.newBuilder();
            json.getAsJsonArray().forEach(element -> list.addValues(toValue(element)));
            return value.setListValue(list).build();
        }
        JsonPrimitive primitive = json.getAsJsonPrimitive();
        if (primitive.isBoolean()) {
            return value.setBoolValue(primitive.getAsBoolean()).build();
        }
        return primitive.isNumber()
                ? value.setNumberValue(primitive.getAsDouble()).build()
                : value.setStringValue(primitive.getAsString()).build();
    }
}
