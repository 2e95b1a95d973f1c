package io.jangada.backup.archive;

import java.io.IOException;

/** A file has arrived, but not with the contents that its name promises. */
final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedFileException(String defect) {
        super(defect);
    }
}
