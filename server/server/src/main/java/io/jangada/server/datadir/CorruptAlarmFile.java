package io.jangada.server.datadir;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps this member's CORRUPT alarm across restarts, outside the store that a rebuild replaces. */
public final class CorruptAlarmFile {
    static final String FILE = "alarm";

    private static final System.Logger LOG = System.getLogger(CorruptAlarmFile.class.getName());
    private static final String PREFIX = "CORRUPT since the check at index ";
    private static final Pattern TEXT = Pattern.compile(PREFIX + "([1-9][0-9]{0,17})\n");

    private final MirroredText files;

    public CorruptAlarmFile(Path directory) {
        this.files = MirroredText.of(directory, FILE);
    }

    /**
     * Returns the index of the check that raised the alarm, or 0 if there is none. A damaged file
     * counts as an alarm that any check can clear.
     */
    public long read() {
        if (Files.notExists(files.original()) && Files.notExists(files.mirror())) {
            return 0;
        }
        String original = files.readOriginal();
        Matcher text =
                TEXT.matcher(original == null ? String.valueOf(files.readMirror()) : original);
        if (text.matches()) {
            return Long.parseLong(text.group(1));
        }
        LOG.log(
                Level.WARNING,
                files.mirror() + " is damaged; assuming that the CORRUPT alarm is raised");
        return 1;
    }

    /** Stores {@code checkIndex}, or deletes the file for 0. A failure is only logged. */
    public void write(long checkIndex) {
        try {
            if (checkIndex > 0) {
                files.write(PREFIX + checkIndex + "\n");
            } else {
                files.delete();
            }
        } catch (IOException failed) {
            LOG.log(
                    Level.ERROR,
                    "cannot update %s, so a restart would undo the change of the CORRUPT alarm: %s"
                            .formatted(files.mirror(), failed.getMessage()));
        }
    }
}
