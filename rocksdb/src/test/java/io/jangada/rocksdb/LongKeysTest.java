package io.jangada.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import java.nio.file.Path;

class LongKeysTest {
    private RocksDbDirectory directory;
    private RocksDbEngine engine;

    @BeforeEach
    void open(@TempDir Path root) {
        directory = RocksDbDirectory.of(root, 24 << 20);
        assertThat(directory.open()).isNull();
        engine = (RocksDbEngine) directory.create();
        directory.activate(engine);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @Test
    void indexOfAFileStaysBoundedWhenKeysCompressWell() throws RocksDBException {
        String prefix = "k".repeat(30_000);
        for (int i = 0; i < 2000; i++) {
            Records.put(engine, prefix + (i * 7919 % 2000), "v");
        }
        engine.reclaimSpace().join();
        assertThat(engine.tableFiles()).isNotEmpty();
        for (Path file : engine.tableFiles()) {
            assertThat(TableVerifier.properties(file).getIndexSize()).isBetween(1L, 32L << 20);
        }
    }

    @Test
    void longKeysAreRefusedUntilTheFilesThatTheyBoundAreGone() {
        String key = "k".repeat(1 << 20);
        Records.put(engine, key, "v");
        Records.put(engine, "a", "v");
        engine.flush().join();
        assertThat(engine.keyBytesMax()).isEqualTo(LongKeyLimit.SHORT_KEY_BYTES_MAX);

        WriteBatch batch = new WriteBatch();
        batch.delete(Table.KEYS, Records.bytes(key));
        batch.delete(Table.KEYS, Records.bytes("a"));
        engine.write(batch);
        engine.reclaimSpace().join();
        engine.flush().join();

        assertThat(engine.keyBytesMax()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void theLongestKeysAreRefusedFirst() {
        Records.put(engine, "k".repeat(200_000), "v");
        engine.flush().join();
        assertThat(engine.keyBytesMax()).isEqualTo(LongKeyLimit.MEDIUM_KEY_BYTES_MAX);
    }

    @Test
    void flushesAndCompactionsOfManyLongKeysBuildSmallIndexes() throws RocksDBException {
        putLongKeys(0, 90);
        engine.flush().join();
        assertSmallIndexes();

        engine.reclaimSpace().join();
        assertSmallIndexes();
    }

    @Test
    void compactionOfLongKeysThatArrivedSlowlyBuildsSmallIndexes() throws RocksDBException {
        for (int first = 0; first < 90; first += 10) {
            putLongKeys(first, 10);
            engine.flush().join();
        }
        engine.reclaimSpace().join();
        assertSmallIndexes();
    }

    private void putLongKeys(int first, int count) {
        for (int i = first; i < first + count; i++) {
            Records.put(engine, "k".repeat(30_000) + (i * 7 % 90), "v");
        }
    }

    private void assertSmallIndexes() throws RocksDBException {
        assertThat(engine.tableFiles()).isNotEmpty();
        for (Path file : engine.tableFiles()) {
            assertThat(TableVerifier.properties(file).getIndexSize()).isLessThan(2L << 20);
        }
    }
}
