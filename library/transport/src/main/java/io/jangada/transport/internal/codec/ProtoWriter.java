package io.jangada.transport.internal.codec;

import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes a proto3 message without the protobuf runtime, whose version is the application's choice.
 * If the caller writes the fields in ascending order, the bytes equal those of a generated class: a
 * singular field with its default value is left out.
 */
public final class ProtoWriter {
    private ByteBuffer out = ByteBuffer.allocate(64);

    public ProtoWriter uint64(int field, long value) {
        if (value != 0) {
            writeTag(field, ProtoReader.VARINT);
            writeVarint(value);
        }
        return this;
    }

    public ProtoWriter uint32(int field, int value) {
        return uint64(field, Integer.toUnsignedLong(value));
    }

    public ProtoWriter bool(int field, boolean value) {
        return uint64(field, value ? 1 : 0);
    }

    public ProtoWriter fixed64(int field, long value) {
        if (value != 0) {
            writeTag(field, ProtoReader.FIXED64);
            writeFixed64(value);
        }
        return this;
    }

    public ProtoWriter repeatedFixed64(int field, List<Long> values) {
        ProtoWriter packed = new ProtoWriter();
        values.forEach(packed::writeFixed64);
        return bytes(field, packed.toBytes());
    }

    ProtoWriter bytes(int field, Bytes value) {
        return value.isEmpty() ? this : message(field, value);
    }

    public ProtoWriter string(int field, String value) {
        return bytes(field, Bytes.utf8(value));
    }

    public ProtoWriter repeatedString(int field, List<String> values) {
        values.forEach(value -> message(field, Bytes.utf8(value)));
        return this;
    }

    /** Writes an encoded message, which is present even if it is empty. */
    public ProtoWriter message(int field, Bytes value) {
        writeTag(field, ProtoReader.LENGTH_DELIMITED);
        writeVarint(value.size());
        value.writeTo(reserve(value.size()));
        return this;
    }

    public Bytes toBytes() {
        return Bytes.owned(out.array(), out.position());
    }

    private ByteBuffer reserve(int bytes) {
        if (out.remaining() < bytes) {
            int capacity = Math.max(2 * out.capacity(), out.position() + bytes + 64);
            out = ByteBuffer.allocate(capacity).put(out.flip());
        }
        return out;
    }

    private void writeTag(int field, int wireType) {
        writeVarint(ProtoReader.tag(field, wireType));
    }

    private void writeVarint(long value) {
        ByteBuffer to = reserve(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            to.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        to.put((byte) rest);
    }

    private void writeFixed64(long value) {
        reserve(Long.BYTES).putLong(Long.reverseBytes(value));
    }
}
