package io.jangada.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.engine.NotCachedException;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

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
    void storesManyKeysThatShareALongPrefixWithASmallIndex() throws RocksDBException {
        String prefix = "k".repeat(30_000);
        for (int i = 0; i < 2000; i++) {
            Records.put(engine, prefix + (i * 7919 % 2000), "v");
        }
        engine.reclaimSpace().join();
        engine.flush().join();

        assertSmallIndexes();
        assertThat(engine.keyBytesMax()).isEqualTo(Integer.MAX_VALUE);
        assertThat(engine.get(Table.KEYS, Records.bytes(prefix + 1234))).isNotNull();
    }

    /** RocksDB moves files of ascending keys down without merging them. */
    @Test
    void mergesFilesWhoseBoundsWouldUseUpTheMemory() {
        for (int i = 10; i < 30; i++) {
            Records.put(engine, "k".repeat(440_000) + i, "v");
            engine.flush().join();
            Await.until("the files are merged", () -> engine.tableFiles().size() <= 6);
            assertThat(engine.keyBytesMax()).isEqualTo(Integer.MAX_VALUE);
        }
    }

    @Test
    void flushedFileOfAnOversizedKeyHasShortBoundsThatDeleteNothing() throws RocksDBException {
        Records.put(engine, "", "kept");
        Records.put(engine, "k".repeat(1 << 20), "v");
        engine.flush().join();

        assertThat(TableVerifier.properties(engine.tableFiles().getFirst()).getNumDeletions())
                .isOne();
        assertThat(Records.contents(engine)).hasSize(2).contains("KEYS =kept");
    }

    @Test
    void readsTakeTurnsOnceAKeyIsOversized() {
        Records.put(engine, "k".repeat(400_000), "v");
        assertThat(engine.hasOversizedKeys()).isFalse();
        readDuringAScan();

        Records.put(engine, "k".repeat(500_000), "v");
        assertThat(engine.hasOversizedKeys()).isTrue();
        assertThatThrownBy(this::readDuringAScan).hasCauseInstanceOf(NotCachedException.class);
        readOnAnotherThread();
    }

    private void readDuringAScan() {
        engine.scan(
                Table.KEYS,
                new byte[0],
                null,
                (key, _) -> {
                    assertThat(engine.get(Table.KEYS, key)).isNotNull();
                    readOnAnotherThread();
                    return false;
                });
    }

    private void readOnAnotherThread() {
        assertThat(
                        CompletableFuture.supplyAsync(
                                        () -> engine.cached().get(Table.VALUES, new byte[1]),
                                        task -> new Thread(task).start())
                                .join())
                .isNull();
    }

    /** Only all of a pair's common prefix separates it, and no other pair shares that. */
    @Test
    void refusesLongKeysWhileTheirIndexesUseUpTheMemory() {
        List<String> keys = new ArrayList<>();
        while (engine.keyBytesMax() == Integer.MAX_VALUE) {
            assertThat(keys).hasSizeLessThan(100);
            String prefix = keys.size() + "k".repeat(500_000);
            for (String key : List.of(prefix + "a", prefix + "c")) {
                Records.put(engine, key, "v");
                keys.add(key);
            }
            engine.flush().join();
        }
        assertThat(keys).hasSizeGreaterThan(10);
        assertThat(engine.keyBytesMax()).isEqualTo(LongKeyLimit.SHORT_KEY_BYTES_MAX);

        WriteBatch batch = new WriteBatch();
        keys.forEach(key -> batch.delete(Table.KEYS, Records.bytes(key)));
        engine.write(batch);
        engine.reclaimSpace().join();
        engine.flush().join();

        assertThat(engine.keyBytesMax()).isEqualTo(Integer.MAX_VALUE);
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
