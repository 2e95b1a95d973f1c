package io.jangada.frontend.encoding;

import com.google.protobuf.Message;

/**
 * Writes fields as protobuf or as JSON. Fields that come in the order of their numbers give the
 * output of protobuf's own encoder or printer. Like those, it leaves out a default value.
 */
public abstract sealed class FieldWriter permits ProtobufFieldWriter, JsonFieldWriter {
    final OutputWindow out = new OutputWindow();

    /** Writes a singular field of the type int64, uint64, bool or enum. */
    public abstract void writeNumber(Field field, long value);

    public final void writeBytes(Field field, byte[] value) {
        writeBytes(field, value, value.length);
    }

    /** Writes a value that is the first {@code length} bytes of {@code array}. */
    public abstract void writeBytes(Field field, byte[] array, int length);

    /** Writes the fields that are set in {@code message}, which should be short. */
    public abstract void writeFields(Message message);

    /** Begins a nested message, whose fields take {@code contentBytes} in protobuf's encoding. */
    public abstract void beginMessage(Field field, long contentBytes);

    public abstract void endMessage(Field field);

    /** Writes bytes before the first or after the last field of the outermost message. */
    void writeFraming(byte[] literal) {
        out.put(literal);
    }

    /** Remembers the writer's state before a part that may have to be written again. */
    void mark() {}

    /** Returns to the state of the last {@link #mark}. */
    void reset() {}
}
