package io.jangada.node.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

final class FileWindowTest {
    @Test
    void readsAheadOnlyUpToItsHole(@TempDir Path directory) throws IOException {
        byte[] content = new byte[300_000];
        Arrays.fill(content, (byte) 7);
        Files.write(directory.resolve("file"), content);
        try (Disk disk = FileDisk.open(directory)) {
            FileWindow window = new FileWindow(disk, "file", 300_000).withHole(5000, 290_000);

            assertThat(window.slice(4096, 8).get()).isEqualTo((byte) 7);
            assertThat(window.skipHole(4999)).isEqualTo(4999);
            assertThat(window.slice(window.skipHole(5000), 8).get()).isEqualTo((byte) 7);

            assertThat(window.bytesRead()).isEqualTo(904 + 10_000);
            assertThat(window.slice(4999, 2).getShort()).isEqualTo((short) 0x0700);
        }
    }
}
