package io.jangada.rocksdb;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Turns a batch into RocksDB's. Small records cross JNI in one call, in the serialized form of
 * RocksDB's {@code db/write_batch.cc}, which is stable because its log consists of it. Large ones
 * cross one by one, since the extra copies would cost more than the calls.
 */
final class BatchEncoder {

    /** Bounds the heap of the serialized form, and keeps it below half a region of G1. */
    private static final int SERIALIZED_BYTES_MAX = 448 << 10;

    private static final int MEAN_RECORD_BYTES_MAX = 256;

    /** A sequence number, which the write sets, and the number of records. */
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private static final byte DELETE_IN_FAMILY = 4;
    private static final byte PUT_IN_FAMILY = 5;

    private final NativeDatabase database;
    private final int[] familyIds;

    BatchEncoder(NativeDatabase database) {
        this.database = database;
        this.familyIds = database.families.stream().mapToInt(ColumnFamilyHandle::getID).toArray();
    }

    /** The caller must have acquired the database, and must close the result. */
    org.rocksdb.WriteBatch encode(WriteBatch batch) throws RocksDBException {
        List<WriteBatch.Write> writes = batch.writes();
        long bytes = HEADER_BYTES + batch.bytes();
        for (WriteBatch.Write write : writes) {
            byte[] value = write.value();
            bytes += 1 + varintBytes(familyId(write.table())) + varintBytes(write.key().length);
            bytes += value == null ? 0 : varintBytes(value.length);
        }
        return bytes <= Math.min(SERIALIZED_BYTES_MAX, (long) MEAN_RECORD_BYTES_MAX * writes.size())
                ? new org.rocksdb.WriteBatch(serialize(writes, (int) bytes))
                : addEach(writes, (int) Math.min(bytes, Integer.MAX_VALUE));
    }

    private byte[] serialize(List<WriteBatch.Write> writes, int bytes) {
        ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        out.putLong(0).putInt(writes.size());
        for (WriteBatch.Write write : writes) {
            byte[] value = write.value();
            out.put(value == null ? DELETE_IN_FAMILY : PUT_IN_FAMILY);
            putVarint(out, familyId(write.table()));
            putVarint(out, write.key().length);
            out.put(write.key());
            if (value != null) {
                putVarint(out, value.length);
                out.put(value);
            }
        }
        return out.array();
    }

    private org.rocksdb.WriteBatch addEach(List<WriteBatch.Write> writes, int bytes)
            throws RocksDBException {
        var batch = new org.rocksdb.WriteBatch(bytes);
        try {
            for (WriteBatch.Write write : writes) {
                byte[] value = write.value();
                if (value == null) {
                    batch.delete(database.family(write.table()), write.key());
                } else {
                    batch.put(database.family(write.table()), write.key(), value);
                }
            }
            return batch;
        } catch (RocksDBException | RuntimeException failure) {
            batch.close();
            throw failure;
        }
    }

    @SuppressWarnings("EnumOrdinal")
    private int familyId(Table table) {
        return familyIds[table.ordinal()];
    }

    private static int varintBytes(int value) {
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value | 1), 7);
    }

    private static void putVarint(ByteBuffer out, int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }
}
