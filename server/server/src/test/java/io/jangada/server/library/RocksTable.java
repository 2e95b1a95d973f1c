package io.jangada.server.library;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.StreamingStateMachine;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.NullUnmarked;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksObject;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

/** The sample of docs/develop/durable-state.md. */
@NullUnmarked
class RocksTable
        implements DurableStateMachine<String>, StreamingStateMachine<String>, AutoCloseable {
    static final byte[] POSITION = {0}, ROWS_START = {'r'}, ROWS_END = {'s'};

    static {
        RocksDB.loadLibrary();
    }

    final RocksDB db;
    final WriteBatchWithIndex batch = new WriteBatchWithIndex(true);
    final ReadOptions reads = new ReadOptions();
    final WriteOptions writes = new WriteOptions();

    RocksTable(Path directory) {
        db = call(() -> RocksDB.open(directory.toString()));
    }

    @Override
    public Position open() {
        byte[] stored = call(() -> db.get(POSITION));
        if (stored == null) {
            run(() -> db.deleteRange(ROWS_START, ROWS_END)); // left by an unfinished restore
            return Position.NONE;
        }
        ByteBuffer fields = ByteBuffer.wrap(stored);
        return new Position(fields.getLong(), fields.getLong());
    }

    @Override
    public String apply(long index, Bytes command) { // "key=value" puts, and "key" deletes
        String[] parts = command.text().split("=", 2);
        byte[] key = ("r" + parts[0]).getBytes(UTF_8);
        byte[] old = call(() -> batch.getFromBatchAndDB(db, reads, key));
        if (parts.length == 2) {
            run(() -> batch.put(key, parts[1].getBytes(UTF_8)));
        } else {
            run(() -> batch.delete(key));
        }
        return old == null ? "" : new String(old, UTF_8);
    }

    @Override
    public void commit(Position position) {
        ByteBuffer fields =
                ByteBuffer.allocate(16).putLong(position.index()).putLong(position.term());
        run(() -> batch.put(POSITION, fields.array()));
        run(() -> db.write(writes, batch));
        batch.clear();
    }

    @Override
    public void flush() {
        run(db::syncWal);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        try (RocksIterator rows = db.newIterator()) {
            write(rows, new DataOutputStream(out));
        }
    }

    static void write(RocksIterator rows, DataOutputStream out) throws IOException {
        for (rows.seek(ROWS_START);
                rows.isValid() && Arrays.compareUnsigned(rows.key(), ROWS_END) < 0;
                rows.next()) {
            for (byte[] field : new byte[][] {rows.key(), rows.value()}) {
                out.writeInt(field.length);
                out.write(field);
            }
        }
        run(rows::status); // throws if a read has failed
    }

    @Override
    public void readSnapshot(InputStream stream) throws IOException {
        run(() -> db.delete(POSITION)); // until the next commit, open finds an empty state
        run(() -> db.deleteRange(ROWS_START, ROWS_END));
        for (DataInputStream in = new DataInputStream(stream); in.available() > 0; ) {
            byte[] key = in.readNBytes(in.readInt());
            byte[] value = in.readNBytes(in.readInt());
            run(() -> db.put(key, value));
        }
    }

    @Override
    public void close() {
        List.of(batch, reads, writes, db).forEach(RocksObject::close);
    }

    interface Action {
        void run() throws RocksDBException;
    }

    static void run(Action action) {
        call(() -> {
            action.run();
            return true;
        });
    }

    static <T> T call(Callable<T> code) {
        try {
            return code.call();
        } catch (Exception failure) {
            throw new IllegalStateException(failure); // stops the member
        }
    }
}
