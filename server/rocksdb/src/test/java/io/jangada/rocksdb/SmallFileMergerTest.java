package io.jangada.rocksdb;

import static io.jangada.rocksdb.Records.bytes;
import static io.jangada.rocksdb.Records.contents;
import static io.jangada.rocksdb.Records.put;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.Table;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

class SmallFileMergerTest {
    private static final int FLUSHES = 5 * SmallFileMerger.RUN_FILES;
    private static final int FILES_MAX = 2 * SmallFileMerger.RUN_FILES;

    @Test
    void manySmallFlushesOfAscendingKeysLeaveFewFiles(@TempDir Path root) {
        List<String> expected = new ArrayList<>();
        try (var directory = RocksDbDirectory.of(root, RocksDbDirectory.MEMORY_BYTES_MIN)) {
            assertThat(directory.open()).isNull();
            RocksDbEngine engine = (RocksDbEngine) directory.create();
            directory.activate(engine);
            for (int i = 0; i < FLUSHES; i++) {
                put(engine, "%03d".formatted(i), "value");
                expected.add("KEYS %03d=value".formatted(i));
                engine.flush().join();
            }

            long endNanos = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (engine.tableFiles().size() > FILES_MAX && System.nanoTime() < endNanos) {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
                engine.flush().join();
            }
            assertThat(engine.tableFiles()).hasSizeLessThanOrEqualTo(FILES_MAX);
            assertThat(engine.failure()).isNull();
        }

        try (var directory = RocksDbDirectory.of(root, RocksDbDirectory.MEMORY_BYTES_MIN)) {
            assertThat(contents(requireNonNull(directory.open()))).isEqualTo(expected);
        }
    }

    @Test
    void corruptFileIsLeftAloneAndTheEngineKeepsWorking(@TempDir Path root)
            throws IOException, RocksDBException {
        RocksDbDirectory.loadLibrary();
        long memoryBytes = RocksDbDirectory.MEMORY_BYTES_MIN;
        try (var options = new RocksDbOptions(memoryBytes);
                var database = NativeDatabase.open(root, options, NativeDatabase.Mode.CREATE);
                var flushing = new FlushOptions()) {
            var keys = database.family(Table.KEYS);
            for (int i = 0; i < FILES_MAX; i++) {
                database.db.put(keys, database.writing, bytes("%03d".formatted(i)), bytes("v"));
                database.db.flush(flushing, database.families());
            }
            database.db.compactRange(keys); // moves the files out of level 0
            var files = database.db.getLiveFilesMetaData();
            assertThat(files).hasSizeGreaterThan(SmallFileMerger.RUN_FILES);
            for (var file : files) {
                Path path = Path.of(root.toString(), file.fileName());
                byte[] content = Files.readAllBytes(path);
                content[1] ^= 1;
                Files.write(path, content);
            }

            new SmallFileMerger(database, new DiskSpace(root, 0, () -> Long.MAX_VALUE)).mergeAll();

            database.db.put(keys, database.writing, bytes("later"), bytes("v"));
            assertThat(database.db.get(keys, bytes("later"))).isEqualTo(bytes("v"));
        }
    }
}
