package io.jangada.rocksdb;

import io.jangada.kv.engine.WriteBatch;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Turns a batch into RocksDB's. Small records cross JNI in one call, in the serialized form of
 * RocksDB's {@code db/write_batch.cc}, which is stable because its log consists of it. Large ones
 * cross one by one, since the extra copies would cost more than the calls. Owned by the writing
 * thread.
 */
final class BatchEncoder {

    /** Bounds the heap of the serialized form, and keeps it below half a region of G1. */
    private static final int SERIALIZED_BYTES_MAX = 448 << 10;

    private static final int MEAN_RECORD_BYTES_MAX = 256;

    /** A sequence number, which the write sets, and the number of records. */
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    /** A record's type, its family (0 to 4) and two lengths of up to three bytes. */
    private static final int RECORD_HEADER_BYTES_MAX = 8;

    /** A blob that only RocksDB's log would keep. */
    private static final byte LOG_DATA = 3;

    private static final byte DELETE_IN_FAMILY = 4;
    private static final byte PUT_IN_FAMILY = 5;

    private final NativeDatabase database;
    private int[] familyIds = {};

    /** The array of the last batch, for the next one, unless the heap was collected meanwhile. */
    private WeakReference<byte[]> lastArray = new WeakReference<>(new byte[0]);

    BatchEncoder(NativeDatabase database) {
        this.database = database;
    }

    /** The caller must have acquired the database, and must close the result. */
    org.rocksdb.WriteBatch encode(WriteBatch batch) throws RocksDBException {
        if (familyIds.length < database.families().size()) {
            familyIds = database.families().stream().mapToInt(ColumnFamilyHandle::getID).toArray();
        }
        long bytesMax =
                HEADER_BYTES + batch.bytes() + RECORD_HEADER_BYTES_MAX * (batch.size() + 1L);
        return bytesMax <= SERIALIZED_BYTES_MAX
                        && batch.bytes() <= (long) MEAN_RECORD_BYTES_MAX * batch.size()
                ? new org.rocksdb.WriteBatch(serialize(batch, arrayFor((int) bytesMax)))
                : addEach(batch, (int) Math.min(bytesMax, Integer.MAX_VALUE));
    }

    /**
     * RocksDB copies the whole array, so the last one serves only a batch of about its size. A new
     * array has room for a slightly larger batch.
     */
    private byte[] arrayFor(int bytes) {
        byte[] array = lastArray.get();
        if (array == null || array.length < bytes || array.length > bytes + bytes / 4) {
            array = new byte[bytes + bytes / 8];
            lastArray = new WeakReference<>(array);
        }
        return array;
    }

    @SuppressWarnings("EnumOrdinal")
    private byte[] serialize(WriteBatch batch, byte[] out) {
        ByteBuffer.wrap(out).order(ByteOrder.LITTLE_ENDIAN).putLong(0).putInt(batch.size());
        WriteBatch.Columns writes = batch.columns();
        int at = HEADER_BYTES;
        for (int i = 0; i < batch.size(); i++) {
            byte[] value = writes.values()[i];
            out[at] = value == null ? DELETE_IN_FAMILY : PUT_IN_FAMILY;
            out[at + 1] = (byte) familyIds[writes.tables()[i].ordinal()];
            at = putString(writes.keys()[i], out, at + 2);
            at = value == null ? at : putString(value, out, at);
        }
        pad(out, at);
        return out;
    }

    /** Writes the length as a varint and then the bytes, and returns the index after them. */
    private static int putString(byte[] bytes, byte[] out, int start) {
        int at = start;
        int rest = bytes.length;
        for (; rest >= 0x80; rest >>>= 7) {
            out[at++] = (byte) (rest | 0x80);
        }
        out[at++] = (byte) rest;
        System.arraycopy(bytes, 0, out, at, bytes.length);
        return at + bytes.length;
    }

    /** Declares the rest of the array a blob. Its length always takes three bytes. */
    private static void pad(byte[] out, int at) {
        int length = out.length - at - 4;
        out[at] = LOG_DATA;
        out[at + 1] = (byte) (length | 0x80);
        out[at + 2] = (byte) ((length >>> 7) | 0x80);
        out[at + 3] = (byte) (length >>> 14);
    }

    private org.rocksdb.WriteBatch addEach(WriteBatch writes, int bytes) throws RocksDBException {
        var batch = new org.rocksdb.WriteBatch(bytes);
        try {
            for (WriteBatch.Write write : writes.writes()) {
                ColumnFamilyHandle family = database.family(write.table());
                if (write.value() == null) {
                    batch.delete(family, write.key());
                } else {
                    batch.put(family, write.key(), write.value());
                }
            }
            return batch;
        } catch (RocksDBException | RuntimeException failure) {
            batch.close();
            throw failure;
        }
    }
}
