package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.timeline.FullBackup;

import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * How a tool reads a timeline.
 *
 * @param scratchFile where a full backup is kept while it is read
 * @param executor fetches the files of changes that are needed next
 * @param progress is often offered a line that says how far the work is, on the calling thread
 */
public record Downloads(Path scratchFile, Executor executor, Consumer<Supplier<String>> progress) {
    public static Downloads parallel(Path scratchFile, Consumer<Supplier<String>> progress) {
        return new Downloads(
                scratchFile, Thread.ofVirtual().name("jangada-download")::start, progress);
    }

    /** Returns a callback for the bytes of a full backup that {@code action} has dealt with. */
    LongConsumer progressOf(String action, FullBackup full) {
        return bytes ->
                progress.accept(() ->
                        "jangada: %s the full backup of %s: %d MiB"
                                .formatted(action, full.moment(), bytes >> 20));
    }
}
