package io.jangada.rocksdb;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

import java.nio.file.Path;

/** Checks or measures one table file, independently of the engine and its block cache. */
final class TableVerifier {
    private TableVerifier() {}

    /** Bypasses the page cache too, if the file system allows that. */
    static void verify(Path file) throws RocksDBException {
        try {
            read(file, /* direct= */ true, /* verifies= */ true);
        } catch (RocksDBException direct) {
            if (RocksDbErrors.translate(file, direct).isCorruption()) {
                throw direct;
            }
            read(file, /* direct= */ false, /* verifies= */ true);
        }
    }

    /** Reads what a compaction would read, and leaves it in the page cache for that. */
    static void verifyCached(Path file) throws RocksDBException {
        read(file, /* direct= */ false, /* verifies= */ true);
    }

    /** Returns the file's properties, whose index sizes are those before compression. */
    static TableProperties properties(Path file) throws RocksDBException {
        return read(file, /* direct= */ false, /* verifies= */ false);
    }

    private static TableProperties read(Path file, boolean direct, boolean verifies)
            throws RocksDBException {
        try (Options options = new Options()) {
            options.setUseDirectReads(direct)
                    .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
            try (NativePath path = NativePath.of(file);
                    SstFileReader reader = new SstFileReader(options)) {
                reader.open(path.text());
                if (verifies) {
                    reader.verifyChecksum();
                }
                return reader.getTableProperties();
            }
        }
    }
}
