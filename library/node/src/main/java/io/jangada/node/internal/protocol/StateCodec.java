package io.jangada.node.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Codec;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Encodes or decodes the rules' state. Each method takes a field's value and returns the value to
 * assign to it, so a rule lists its fields once for both directions. The bytes are never stored.
 */
final class StateCodec {
    private final boolean decoding;
    private final long uptimeNanos;
    private ByteBuffer buffer;

    /** Creates an encoder. */
    StateCodec(long uptimeNanos) {
        this.uptimeNanos = uptimeNanos;
        decoding = false;
        buffer = ByteBuffer.allocate(256);
    }

    /** Creates a decoder. */
    StateCodec(Bytes encoded) {
        uptimeNanos = 0;
        decoding = true;
        buffer = encoded.buffer();
    }

    Bytes toBytes() {
        return Bytes.copyOf(buffer.flip());
    }

    /** Most values take one byte. The others follow {@link Byte#MIN_VALUE}. */
    long number(long value) {
        if (decoding) {
            byte small = buffer.get();
            return small == Byte.MIN_VALUE ? buffer.getLong() : small;
        }
        if (buffer.remaining() <= Long.BYTES) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
        }
        if (value > Byte.MIN_VALUE && value <= Byte.MAX_VALUE) {
            buffer.put((byte) value);
        } else {
            buffer.put(Byte.MIN_VALUE).putLong(value);
        }
        return value;
    }

    /** Encodes a reading of {@link RuleTimers#uptimeNanos} as its age. */
    long instant(long value) {
        return uptimeNanos - number(uptimeNanos - value);
    }

    boolean flag(boolean value) {
        return number(value ? 1 : 0) != 0;
    }

    <E> E choice(E value, E[] all) {
        return all[(int) number(Arrays.asList(all).indexOf(value))];
    }

    @Nullable ServerId server(@Nullable ServerId value) {
        long id = number(value == null ? 0 : value.value());
        return id == 0 ? null : new ServerId(id);
    }

    List<ServerId> servers(Collection<ServerId> values) {
        return list(values, new ServerId(1), id -> new ServerId(number(id.value())));
    }

    String text(String value) {
        return new String(bytes(value.getBytes(UTF_8)), UTF_8);
    }

    Members members(Members value) {
        return Payload.members(Bytes.owned(bytes(Codec.encode(value).toArray())));
    }

    private byte[] bytes(byte[] value) {
        byte[] all = Arrays.copyOf(value, (int) number(value.length));
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) number(all[i]);
        }
        return all;
    }

    /** A decoder passes {@code blank} to {@code element} in place of each value. */
    <T> List<T> list(Collection<T> values, T blank, UnaryOperator<T> element) {
        int size = (int) number(values.size());
        List<T> all = new ArrayList<>(decoding ? Collections.nCopies(size, blank) : values);
        all.replaceAll(element);
        return all;
    }
}
