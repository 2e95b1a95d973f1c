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
            verify(file, true);
        } catch (RocksDBException direct) {
            if (RocksDbErrors.translate(file, direct).isCorruption()) {
                throw direct;
            }
            verify(file, false);
        }
    }

    /** Reads what a compaction would read, and leaves it in the page cache for that. */
    static void verifyCached(Path file) throws RocksDBException {
        verify(file, false);
    }

    /** Returns the file's properties, whose index sizes are those before compression. */
    static TableProperties properties(Path file) throws RocksDBException {
        try (Options options = new Options()) {
            options.setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
            try (NativePath path = NativePath.of(file);
                    SstFileReader reader = new SstFileReader(options)) {
                reader.open(path.text());
                return reader.getTableProperties();
            }
        }
    }

    private static void verify(Path file, boolean direct) throws RocksDBException {
        try (Options options = new Options()) {
            options.setUseDirectReads(direct)
                    .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
            try (NativePath path = NativePath.of(file);
                    SstFileReader reader = new SstFileReader(options)) {
                reader.open(path.text());
                reader.verifyChecksum();
            }
        }
    }
}
