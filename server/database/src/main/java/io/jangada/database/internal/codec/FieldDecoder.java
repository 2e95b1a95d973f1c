package io.jangada.database.internal.codec;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Value;
import io.jangada.raft.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the varints and byte strings of a command or snapshot record. It accepts only what {@link
 * FieldEncoder} writes, and allocates at most a small multiple of the input size.
 */
public final class FieldDecoder {
    private Bytes source;
    private final Function<String, RuntimeException> errorFactory;
    private int position;

    /**
     * @param errorFactory creates the exception to throw from a description of the error
     */
    public FieldDecoder(Bytes source, Function<String, RuntimeException> errorFactory) {
        this.source = source;
        this.errorFactory = errorFactory;
    }

    /** Moves to the start of another input. */
    public FieldDecoder reset(Bytes next) {
        source = next;
        position = 0;
        return this;
    }

    public int oneByte() {
        if (position == source.size()) {
            throw malformed("unexpected end of input");
        }
        return Byte.toUnsignedInt(source.at(position++));
    }

    /** Reads a byte in which only the bits of {@code known} may be set. */
    public int flags(int known) {
        int flags = oneByte();
        if ((flags & ~known) != 0) {
            throw malformed("unknown bits in flags " + flags);
        }
        return flags;
    }

    public boolean flag() {
        return flags(1) != 0;
    }

    /** Reads a byte that is a position in {@code choices}. */
    public <T> T oneOf(List<T> choices, String name) {
        int code = oneByte();
        if (code >= choices.size()) {
            throw malformed("unknown " + name + " " + code);
        }
        return choices.get(code);
    }

    /** Reads a count, and then that many items. */
    public <T> List<T> list(Supplier<T> item) {
        int count = count();
        if (count <= 1) {
            return count == 0 ? List.of() : List.of(item.get());
        }
        List<T> items = new ArrayList<>();
        for (int left = count; left > 0; left--) {
            items.add(item.get());
        }
        return List.copyOf(items);
    }

    public long unsigned() {
        long number = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int part = oneByte();
            long bits = part & 0x7f;
            boolean tooLarge = shift == 63 && bits > 1;
            boolean tooLong = part == 0 && shift > 0;
            if (tooLarge || tooLong) {
                throw malformed("a varint exceeds 64 bits or is not in its shortest form");
            }
            number |= bits << shift;
            if (part < 0x80) {
                return number;
            }
        }
        throw malformed("a varint exceeds 64 bits");
    }

    public long signed() {
        long number = unsigned();
        return (number >>> 1) ^ -(number & 1);
    }

    /** Reads a length, or a number of items of at least one byte each. */
    public int count() {
        long count = unsigned();
        if (count < 0 || count > source.size() - position) {
            throw malformed(
                    "count " + Long.toUnsignedString(count) + " exceeds the remaining input");
        }
        return (int) count;
    }

    public Key key() {
        int size = count();
        return size == 0 ? Key.EMPTY : Key.wrap(copy(size));
    }

    public Value value() {
        int size = count();
        return size == 0 ? Value.EMPTY : Value.wrap(copy(size));
    }

    private byte[] copy(int size) {
        position += size;
        return source.toArray(position - size, position);
    }

    /** Passes over a key or a value. */
    public void skipString() {
        int size = count();
        position += size;
    }

    public KeyRange keyRange() {
        return new KeyRange(key(), key());
    }

    /** Reads all that is left, without a copy. */
    public Bytes rest() {
        Bytes rest = source.slice(position, source.size());
        position = source.size();
        return rest;
    }

    /** The number of unread bytes. */
    public int remaining() {
        return source.size() - position;
    }

    /** Checks that all input was read. */
    public void requireEnd() {
        if (position < source.size()) {
            throw malformed(remaining() + " unexpected trailing bytes");
        }
    }

    public RuntimeException malformed(String what) {
        return errorFactory.apply(what + ", before byte " + position);
    }
}
