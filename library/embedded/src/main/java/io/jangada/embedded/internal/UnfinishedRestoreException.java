package io.jangada.embedded.internal;

import java.io.IOException;
import java.nio.file.Path;

/** Refuses a directory that an interrupted restore has left behind. */
public final class UnfinishedRestoreException extends IOException {
    private static final long serialVersionUID = 1;

    UnfinishedRestoreException(Path directory) {
        super(
                "a restore into "
                        + directory
                        + " was not finished; delete the directory and restore again");
    }
}
