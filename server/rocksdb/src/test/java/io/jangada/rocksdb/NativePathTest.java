package io.jangada.rocksdb;

import static io.jangada.rocksdb.Records.contents;
import static io.jangada.rocksdb.Records.copy;
import static io.jangada.rocksdb.Records.put;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.Checkpoint;
import io.jangada.kv.engine.CheckpointImport;
import io.jangada.kv.engine.StorageEngine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

final class NativePathTest {
    @TempDir private Path folder;

    /** U+20BB7. A URI gives the bytes, whatever the locale. */
    private Path beyondBmp() throws IOException {
        return Files.createDirectory(Path.of(URI.create(folder.toUri() + "%F0%A0%AE%B7")));
    }

    @Test
    void everyOperationWorksBelowACharacterBeyondTheBmp() throws IOException {
        Path root = beyondBmp().resolve("store");
        try (RocksDbDirectory directory = RocksDbDirectory.of(root, 4 << 20)) {
            StorageEngine engine = directory.create();
            put(engine, "key", "value");
            directory.activate(engine);
            assertThat(directory.tableFiles()).isNotEmpty().allSatisfy(directory::verifyTable);
            try (Checkpoint checkpoint = engine.checkpoint();
                    CheckpointImport target = directory.startImport()) {
                copy(checkpoint, checkpoint.size(), 1 << 20, target);
                directory.activate(target.finish());
            }
        }
        try (RocksDbDirectory tool = RocksDbDirectory.readOnly(root, 4 << 20)) {
            StorageEngine engine = requireNonNull(tool.open());
            engine.verify();
            assertThat(contents(engine)).containsExactly("KEYS key=value");
        }
    }

    @Test
    void aliasesLastUntilTheyAreClosed() throws IOException {
        Path file = Files.writeString(beyondBmp().resolve("file"), "text");
        for (NativePath alias :
                new NativePath[] {NativePath.of(file), NativePath.byTemporaryLink(file)}) {
            try (alias) {
                assertThat(alias.text()).isASCII();
                assertThat(Path.of(alias.text())).hasContent("text");
            }
            assertThat(Path.of(alias.text())).doesNotExist();
        }
    }
}
