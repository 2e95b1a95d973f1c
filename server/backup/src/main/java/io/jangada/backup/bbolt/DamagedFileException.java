package io.jangada.backup.bbolt;

import java.io.IOException;
import java.nio.file.Path;

/** A file is truncated or damaged. The message gives the file, the offset and what to do. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedFileException(Path file, long offset, String what) {
        super(
                "%s at %d: %s; use another copy, or take another snapshot"
                        .formatted(file, offset, what));
    }
}
