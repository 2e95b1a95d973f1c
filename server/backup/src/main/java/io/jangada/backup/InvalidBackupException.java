package io.jangada.backup;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;

/** Refuses a file as a backup. The message gives the file, the defect and any remedy. */
public final class InvalidBackupException extends IOException {
    private static final long serialVersionUID = 1;

    private final String defect;

    InvalidBackupException(Path file, String defect, @Nullable String remedy) {
        super(file + " " + defect + (remedy == null ? "" : "; " + remedy));
        this.defect = defect;
    }

    /** Says what is wrong and at which offset, for a caller whose file is a temporary copy. */
    public String defect() {
        return defect;
    }
}
