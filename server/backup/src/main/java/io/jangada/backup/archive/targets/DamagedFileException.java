package io.jangada.backup.archive.targets;

import java.io.IOException;

/** A file has arrived, but not with the contents that its name promises. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedFileException(String defect) {
        super(defect);
    }
}
