package io.jangada.transport.internal.codec;

import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes a proto3 message without the protobuf runtime, whose version is the application's choice.
 * As in a generated class, unknown fields are skipped, a missing field has its default value, and
 * the last value of a singular field counts. Groups, which proto3 does not have, are malformed.
 *
 * <p>The first read validates the whole message and notes where its fields lie, in a table of fixed
 * size, so unknown fields take no memory.
 */
public final class ProtoReader {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;
    private static final int WIRE_TYPE_BITS = 3;
    private static final int WIRE_TYPE_MASK = (1 << WIRE_TYPE_BITS) - 1;

    private static final int SLOTS = 32;
    private static final String TRUNCATED = "a protobuf field extends past the end of its message";

    private final Bytes message;

    /** For each field number modulo {@link #SLOTS}, where its values start and where they end. */
    private int @Nullable [] spans;

    public ProtoReader(Bytes message) {
        this.message = message;
    }

    static long tag(int field, int wireType) {
        return (long) field << WIRE_TYPE_BITS | wireType;
    }

    public long uint64(int field) throws Malformed {
        return lastNumber(field, VARINT);
    }

    public int uint32(int field) throws Malformed {
        return (int) uint64(field);
    }

    public boolean bool(int field) throws Malformed {
        return uint64(field) != 0;
    }

    public long fixed64(int field) throws Malformed {
        return lastNumber(field, FIXED64);
    }

    /** Accepts both the packed and the unpacked encoding. */
    public List<Long> repeatedFixed64(int field) throws Malformed {
        List<Long> values = new ArrayList<>();
        for (Cursor cursor = cursor(field); cursor.nextField(); ) {
            if (cursor.tag == tag(field, FIXED64)) {
                values.add(cursor.number);
            } else if (cursor.tag == tag(field, LENGTH_DELIMITED)) {
                for (Cursor packed = new Cursor(cursor.content()); packed.hasRemaining(); ) {
                    values.add(packed.readFixed64());
                }
            }
        }
        return values;
    }

    public Bytes bytes(int field) throws Malformed {
        Bytes last = Bytes.EMPTY;
        for (Cursor cursor = cursor(field); cursor.find(field, LENGTH_DELIMITED); ) {
            last = cursor.content();
        }
        return last;
    }

    public String string(int field) throws Malformed {
        String last = "";
        for (Cursor cursor = cursor(field); cursor.find(field, LENGTH_DELIMITED); ) {
            last = decodeUtf8(cursor.content());
        }
        return last;
    }

    public List<String> repeatedString(int field) throws Malformed {
        List<String> values = new ArrayList<>();
        for (Cursor cursor = cursor(field); cursor.find(field, LENGTH_DELIMITED); ) {
            values.add(decodeUtf8(cursor.content()));
        }
        return values;
    }

    /** More than {@code countMax} values are malformed. */
    public List<Bytes> repeatedBytes(int field, long countMax) throws Malformed {
        List<Bytes> values = new ArrayList<>();
        for (Cursor cursor = cursor(field); cursor.find(field, LENGTH_DELIMITED); ) {
            if (values.size() == countMax) {
                throw new Malformed("field %d has more than %d values".formatted(field, countMax));
            }
            values.add(cursor.content());
        }
        return values;
    }

    /** Returns null if the field is absent. Several occurrences are merged. */
    public @Nullable ProtoReader message(int field) throws Malformed {
        ByteArrayOutputStream merged = new ByteArrayOutputStream();
        boolean present = false;
        for (Cursor cursor = cursor(field); cursor.find(field, LENGTH_DELIMITED); ) {
            var _ = findSpans(cursor.content());
            merged.writeBytes(cursor.content().toArray());
            present = true;
        }
        return present ? new ProtoReader(Bytes.owned(merged.toByteArray())) : null;
    }

    private long lastNumber(int field, int wireType) throws Malformed {
        long last = 0;
        for (Cursor cursor = cursor(field); cursor.find(field, wireType); ) {
            last = cursor.number;
        }
        return last;
    }

    private Cursor cursor(int field) throws Malformed {
        if (spans == null) {
            spans = findSpans(message);
        }
        int slot = 2 * (field % SLOTS);
        return new Cursor(message.slice(spans[slot], spans[slot + 1]));
    }

    private static int[] findSpans(Bytes message) throws Malformed {
        int[] spans = new int[2 * SLOTS];
        Cursor cursor = new Cursor(message);
        for (int start = 0; cursor.nextField(); start = cursor.position) {
            int slot = 2 * (int) ((cursor.tag >>> WIRE_TYPE_BITS) % SLOTS);
            spans[slot] = spans[slot + 1] == 0 ? start : spans[slot];
            spans[slot + 1] = cursor.position;
        }
        return spans;
    }

    private static String decodeUtf8(Bytes bytes) throws Malformed {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.buffer()).toString();
        } catch (CharacterCodingException invalid) {
            throw new Malformed("a protobuf string is not UTF-8");
        }
    }

    /** Walks over the fields of a message. */
    private static final class Cursor {
        private final Bytes bytes;
        private int position;
        private long tag;

        /** The value of the current field, or its length if it is length-delimited. */
        private long number;

        Cursor(Bytes bytes) {
            this.bytes = bytes;
        }

        boolean hasRemaining() {
            return position < bytes.size();
        }

        /** Advances to the next field with this tag, and returns false if there is none. */
        boolean find(int field, int wireType) throws Malformed {
            while (nextField()) {
                if (tag == tag(field, wireType)) {
                    return true;
                }
            }
            return false;
        }

        boolean nextField() throws Malformed {
            if (!hasRemaining()) {
                return false;
            }
            tag = readVarint();
            if (tag >>> WIRE_TYPE_BITS == 0 || tag >>> Integer.SIZE != 0) {
                throw new Malformed("a protobuf field has the invalid tag " + tag);
            }
            switch ((int) tag & WIRE_TYPE_MASK) {
                case VARINT -> number = readVarint();
                case FIXED64 -> number = readFixed64();
                case FIXED32 -> skip(Integer.BYTES);
                case LENGTH_DELIMITED -> {
                    number = readVarint();
                    skip(number);
                }
                default ->
                        throw new Malformed(
                                "a protobuf field has the wire type " + (tag & WIRE_TYPE_MASK));
            }
            return true;
        }

        /** The bytes of the current field, which must be length-delimited. */
        Bytes content() {
            return bytes.slice(position - (int) number, position);
        }

        private long readVarint() throws Malformed {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                if (!hasRemaining()) {
                    throw new Malformed(TRUNCATED);
                }
                byte next = bytes.at(position++);
                value |= (long) (next & 0x7f) << shift;
                if (next >= 0) {
                    return value;
                }
            }
            throw new Malformed("a protobuf varint is longer than 10 bytes");
        }

        long readFixed64() throws Malformed {
            skip(Long.BYTES);
            return Long.reverseBytes(bytes.longAt(position - Long.BYTES));
        }

        private void skip(long count) throws Malformed {
            if (count < 0 || count > bytes.size() - position) {
                throw new Malformed(TRUNCATED);
            }
            position += (int) count;
        }
    }
}
