package io.jangada.server.console;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.LongSerializationPolicy;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;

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
        Struct.Builder struct = Struct.newBuilder();
        try {
            JsonFormat.parser().merge(GSON.toJson(value), struct);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot convert a record of the console", impossible);
        }
        return struct.build();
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
}
