package io.jangada.node.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

final class DirectReaderTest {
    @Test
    void uncachedReadReturnsTheBytesOfAnyRange(@TempDir Path directory) throws IOException {
        Random random = new Random(1);
        byte[] content = new byte[700_001];
        random.nextBytes(content);
        Files.write(directory.resolve("file"), content);
        try (Disk disk = FileDisk.open(directory)) {
            for (int round = 0; round < 50; round++) {
                int position = random.nextInt(content.length + 1);
                ByteBuffer target = ByteBuffer.allocate(random.nextInt(600_000));
                int expected = Math.min(target.capacity(), content.length - position);

                assertThat(disk.readUncached("file", position, target)).isEqualTo(expected);
                assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(content, position, expected));
            }
        }
    }
}
