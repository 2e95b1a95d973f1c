package io.jangada.e2e.support;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds and damages records in the write-ahead log of a data directory. */
public final class LogFiles {
    private static final int WINDOW_BYTES = 1 << 20;

    private LogFiles() {}

    /** One byte of a segment. */
    public record Place(File segment, long offset) {
        /** Inverts the byte, so a second call undoes the first. */
        public void flip() {
            try (RandomAccessFile file = new RandomAccessFile(segment, "rw")) {
                file.seek(offset);
                int old = file.read();
                file.seek(offset);
                file.write(~old);
                file.getFD().sync();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    /** The segments, oldest first. */
    public static List<File> segments(Path data) {
        File[] files =
                data.resolve("member")
                        .toFile()
                        .listFiles((_, name) -> name.matches("segment-\\w+"));
        return Stream.of(Objects.requireNonNull(files)).sorted().toList();
    }

    /** Returns the first byte of {@code text}, which must be ASCII. */
    public static Optional<Place> find(Path data, String text) {
        return segments(data).stream().flatMap(file -> find(file, text).stream()).findFirst();
    }

    private static Optional<Place> find(File segment, String text) {
        byte[] window = new byte[WINDOW_BYTES + text.length()];
        try (RandomAccessFile file = new RandomAccessFile(segment, "r")) {
            for (long start = 0; start < file.length(); start += WINDOW_BYTES) {
                file.seek(start);
                int length = file.read(window);
                int at = new String(window, 0, length, StandardCharsets.ISO_8859_1).indexOf(text);
                if (at >= 0) {
                    return Optional.of(new Place(segment, start + at));
                }
            }
            return Optional.empty();
        } catch (IOException failed) {
            if (!segment.exists()) {
                return Optional.empty();
            }
            throw new UncheckedIOException(failed);
        }
    }
}
