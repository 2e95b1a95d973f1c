package io.jangada.database;

import static io.jangada.database.internal.codec.FieldEncoder.unsignedBytes;

import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Value;
import io.jangada.raft.Bytes;

import java.util.Arrays;

/**
 * The bytes that {@link Commands#encode} gives for a put that sets its value and its lease, for a
 * server that copies the key and the value straight from its network buffer.
 *
 * @param array lacks the key and the value until the server has copied them to their indexes
 * @param start the index of the command; the bytes before it are free for the node's header
 */
@SuppressWarnings("ArrayRecordComponent") // It is filled once, and then becomes the entry.
public record PutEntry(
        byte[] array,
        int start,
        int keyIndex,
        int keyBytes,
        int valueIndex,
        long lease,
        boolean prevKv) {
    /** The format's version, the command's type and its flags. */
    private static final int FIXED_BYTES = 3;

    public static PutEntry of(
            int start, int keyBytes, int valueBytes, long lease, boolean prevKv, long quotaBytes) {
        long zigzagLease = (lease << 1) ^ (lease >> 63);
        int numberBytes =
                unsignedBytes(quotaBytes)
                        + unsignedBytes(keyBytes)
                        + unsignedBytes(valueBytes)
                        + unsignedBytes(zigzagLease);
        byte[] array = new byte[start + FIXED_BYTES + numberBytes + keyBytes + valueBytes];
        array[start] = Commands.VERSION;
        array[start + 1] = Commands.PUT;
        int flagsIndex = writeNumber(quotaBytes, array, start + 2);
        array[flagsIndex] = prevKv ? (byte) Commands.FIRST_FLAG : 0;
        int keyIndex = writeNumber(keyBytes, array, flagsIndex + 1);
        int valueIndex = writeNumber(valueBytes, array, keyIndex + keyBytes);
        var _ = writeNumber(zigzagLease, array, valueIndex + valueBytes);
        return new PutEntry(array, start, keyIndex, keyBytes, valueIndex, lease, prevKv);
    }

    /** Writes a varint, and returns the index after it. */
    private static int writeNumber(long number, byte[] array, int index) {
        int at = index;
        long rest = number;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            array[at++] = (byte) (rest | 0x80);
        }
        array[at] = (byte) rest;
        return at + 1;
    }

    /** Returns the put without its value, which no permission depends on. */
    public Put toPutWithoutValue() {
        Key key = Key.wrap(Arrays.copyOfRange(array, keyIndex, keyIndex + keyBytes));
        return new Put(key, Value.EMPTY, lease, prevKv, false, false);
    }

    public Bytes bytes() {
        return Bytes.owned(array).slice(start, array.length);
    }
}
