package io.jangada.sim.testkit;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The content of a directory at one moment, which is what a killed process leaves behind. */
final class DirectoryImage {
    static final DirectoryImage EMPTY = new DirectoryImage(new TreeMap<>());

    private static final long BYTES_MAX = 64 << 20;
    private static final int READS_MAX = 1000;

    /** A file, or a directory if it has no content. */
    private static final class Entry {
        final @Nullable Object inode;
        final byte @Nullable [] content;

        Entry(@Nullable Object inode, byte @Nullable [] content) {
            this.inode = inode;
            this.content = content;
        }
    }

    private final SortedMap<Path, Entry> entries;

    private DirectoryImage(SortedMap<Path, Entry> entries) {
        this.entries = entries;
    }

    /** Reads until two readings agree, because an engine may have threads that change its files. */
    static DirectoryImage of(Path directory) {
        DirectoryImage last = null;
        Exception failure = null;
        for (int reads = 0; reads < READS_MAX; reads++) {
            try {
                DirectoryImage next = read(directory);
                if (last != null && next.changedSince(last).isEmpty()) {
                    return next;
                }
                last = next;
            } catch (IOException | UncheckedIOException deletedMeanwhile) {
                failure = deletedMeanwhile;
            }
        }
        throw unusable("Its files are unreadable, or never stop changing.", failure);
    }

    private static DirectoryImage read(Path directory) throws IOException {
        SortedMap<Path, Entry> entries = new TreeMap<>();
        long bytes = 0;
        try (Stream<Path> paths = Files.walk(directory)) {
            // SQLite rebuilds its shared memory file after a crash.
            for (Path path : paths.filter(each -> !each.toString().endsWith("-shm")).toList()) {
                BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                bytes += file.size();
                if (bytes > BYTES_MAX) {
                    throw unusable("Its files exceed the simulation's limit of 64 MiB.", null);
                }
                byte[] content = file.isDirectory() ? null : Files.readAllBytes(path);
                entries.put(directory.relativize(path), new Entry(file.fileKey(), content));
            }
        }
        return new DirectoryImage(entries);
    }

    static Defect unusable(String evidence, @Nullable Exception cause) {
        return new Defect(Problem.BAD_TEST, "directory of the state machine", evidence, cause);
    }

    private List<Path> changedSince(DirectoryImage earlier) {
        return Stream.concat(entries.keySet().stream(), earlier.entries.keySet().stream())
                .distinct()
                .filter(path -> !isSame(entries.get(path), earlier.entries.get(path)))
                .toList();
    }

    private static boolean isSame(@Nullable Entry first, @Nullable Entry second) {
        return first != null && second != null && Arrays.equals(first.content, second.content);
    }

    /**
     * Returns this image without the last byte that was written since {@code earlier}. The order of
     * the writes is known only if they all appended to one file; otherwise it returns this image.
     */
    DirectoryImage withoutLastByte(DirectoryImage earlier) {
        List<Path> changed = changedSince(earlier);
        Entry before = changed.size() == 1 ? earlier.entries.get(changed.getFirst()) : null;
        Entry after = before == null ? null : entries.get(changed.getFirst());
        if (before == null
                || after == null
                || before.content == null
                || after.content == null
                || before.inode == null
                || !Objects.equals(before.inode, after.inode)
                || Arrays.mismatch(before.content, after.content) != before.content.length) {
            return this;
        }
        SortedMap<Path, Entry> torn = new TreeMap<>(entries);
        byte[] content = Arrays.copyOf(after.content, after.content.length - 1);
        torn.put(changed.getFirst(), new Entry(after.inode, content));
        return new DirectoryImage(torn);
    }

    void writeTo(Path directory) throws IOException {
        for (Map.Entry<Path, Entry> entry : entries.entrySet()) {
            byte[] content = entry.getValue().content;
            if (content == null) {
                Files.createDirectories(directory.resolve(entry.getKey()));
            } else {
                Files.write(directory.resolve(entry.getKey()), content);
            }
        }
    }
}
