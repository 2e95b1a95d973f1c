package io.jangada.playground.file;

import io.jangada.raft.Settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens a file as a simulator failure or a flight recording, whichever it is. */
public final class StepFiles {
    /** The largest file, which is eight times a member's flight recorder. */
    public static final int BYTES_MAX = 32 << 20;

    /** A leader allocates its window up front, so a file must not choose any size. */
    private static final int WINDOW_MESSAGES_MAX = 1 << 16;

    private StepFiles() {}

    /** Opens a file, or the flight recording in a member's data directory. */
    public static StepFile open(Path path) throws UnusableFileException {
        Path file = Files.isDirectory(path) ? path.resolve("member/blackbox") : path;
        if (!Files.isRegularFile(file)) {
            throw new UnusableFileException("there is no file " + file);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return open(in.readNBytes(BYTES_MAX + 1));
        } catch (IOException failed) {
            throw new UnusableFileException("it cannot be read: " + failed);
        }
    }

    /** Opens the content of a file. */
    public static StepFile open(byte[] content) throws UnusableFileException {
        if (content.length > BYTES_MAX) {
            throw new UnusableFileException("it is larger than " + (BYTES_MAX >> 20) + " MiB");
        }
        try {
            return content.length > 0 && content[0] == '{'
                    ? FailureFile.parse(content)
                    : RecordingFile.parse(content);
        } catch (RuntimeException damaged) {
            // Any field may be missing or impossible. Both parsers replay every step, which finds
            // most damage. A recording's views are built only for a window, which can still fail.
            throw new UnusableFileException("it is damaged or incomplete");
        }
    }

    static long electionTimeoutMaxMicros(Settings settings) throws UnusableFileException {
        if (settings.windowMessagesMax() > WINDOW_MESSAGES_MAX) {
            throw new UnusableFileException(
                    "its replication window of "
                            + settings.windowMessagesMax()
                            + " messages is too large");
        }
        return settings.electionTimeoutMin() / 500;
    }
}
