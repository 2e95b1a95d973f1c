package io.jangada.e2e.disk;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** What happens to a file: the columns of the damage matrix. */
enum FileDamage {
    FLIPPED_BIT,
    /** Needs {@code bad-sector.c} in this process. */
    BAD_SECTOR,
    MISSING,
    TRUNCATED;

    private static final int STICKY_AND_PRIVATE = 01600;

    /** An empty file can only go missing. */
    void apply(Path path, long offset) throws IOException {
        if (this != MISSING && Files.size(path) == 0) {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            switch (this) {
                case FLIPPED_BIT -> {
                    int old = file.read();
                    file.seek(offset);
                    file.write(old ^ 1);
                }
                case BAD_SECTOR -> {
                    try (var control = new RandomAccessFile(System.getenv("BAD_SECTOR"), "rw")) {
                        control.setLength(offset);
                    }
                    Files.setAttribute(path, "unix:mode", STICKY_AND_PRIVATE);
                    assertThatIOException().isThrownBy(file::read);
                }
                case MISSING -> Files.delete(path);
                case TRUNCATED -> file.setLength(offset);
            }
        }
    }
}
