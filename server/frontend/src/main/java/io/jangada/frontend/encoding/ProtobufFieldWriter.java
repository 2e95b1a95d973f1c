package io.jangada.frontend.encoding;

import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;

/** Writes protobuf's binary encoding. */
final class ProtobufFieldWriter extends FieldWriter {
    @Override
    public void writeNumber(Field field, long value) {
        if (value != 0) {
            writeVarint(field.tagBase | WireFormat.WIRETYPE_VARINT);
            writeVarint(value);
        }
    }

    @Override
    public void writeBytes(Field field, byte[] array, int length) {
        if (!field.omits(length)) {
            beginMessage(field, length);
            out.put(array, length);
        }
    }

    @Override
    public void writeFields(Message message) {
        out.put(message.toByteArray());
    }

    @Override
    public void beginMessage(Field field, long contentBytes) {
        writeVarint(field.tagBase | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        writeVarint(contentBytes);
    }

    @Override
    public void endMessage(Field field) {}

    private void writeVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.put((int) rest | 0x80);
        }
        out.put((int) rest);
    }
}
