package io.jangada.rocksdb;

import static io.jangada.rocksdb.Records.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

import java.nio.file.Path;

class RocksDbErrorsTest {

    @Test
    void compactionThatIsRefusedForLackOfSpaceCountsAsFullDisk(@TempDir Path directory)
            throws RocksDBException {
        RocksDbDirectory.loadLibrary();
        try (SstFileManager files = new SstFileManager(Env.getDefault());
                Options options = new Options();
                FlushOptions flush = new FlushOptions();
                RocksDB db =
                        RocksDB.open(
                                options.setCreateIfMissing(true).setSstFileManager(files),
                                directory.toString())) {
            for (int file = 0; file < 2; file++) {
                db.put(bytes("key"), bytes("value"));
                db.flush(flush);
            }
            // The limit takes the same path as the check of the free space after a full disk.
            files.setMaxAllowedSpaceUsage(files.getTotalSize() + 1);

            RocksDBException refused =
                    catchThrowableOfType(RocksDBException.class, db::compactRange);

            assertThat(RocksDbErrors.isDiskFull(refused))
                    .as("%s, status %s", refused, refused.getStatus().getCodeString())
                    .isTrue();
        }
    }
}
