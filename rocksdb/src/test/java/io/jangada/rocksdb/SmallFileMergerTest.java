package io.jangada.rocksdb;

import static io.jangada.rocksdb.Records.contents;
import static io.jangada.rocksdb.Records.put;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
