package io.jangada.backup.archive.restore;

import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Goes through a listing, and fetches the next small files ahead. A day has up to 17,280 files, so
 * the target's latency would otherwise decide how long a restore takes.
 */
final class ChangePrefetcher {
    static final int FILES_MAX = 16;

    /** A larger file is streamed when its turn comes. */
    static final int FILE_BYTES_MAX = 512 << 10;

    /** The contents are empty if the file is too large, or could not be read. */
    private record Fetch(ChangeFile file, CompletableFuture<byte[]> contents) {}

    private final Timeline timeline;
    private final ChangeListing listing;
    private final Downloads downloads;

    /** Begins with the current file. */
    private final Deque<Fetch> fetches = new ArrayDeque<>();

    ChangePrefetcher(Timeline timeline, ChangeListing listing, Downloads downloads) {
        this.timeline = timeline;
        this.listing = listing;
        this.downloads = downloads;
    }

    /** Returns null after the last file. */
    @Nullable ChangeFile next() throws IOException {
        fetches.pollFirst();
        while (fetches.size() < FILES_MAX) {
            ChangeFile file = listing.next();
            if (file == null) {
                break;
            }
            fetches.add(
                    new Fetch(
                            file,
                            CompletableFuture.supplyAsync(
                                    () -> fetch(file), downloads.executor())));
        }
        if (fetches.isEmpty()) {
            return null;
        }
        fetches.getFirst().contents().join(); // A file that the caller skips counts until it ends.
        return fetches.getFirst().file();
    }

    private byte[] fetch(ChangeFile file) {
        try (InputStream in = timeline.read(file.path())) {
            byte[] contents = in.readNBytes(FILE_BYTES_MAX);
            return contents.length < FILE_BYTES_MAX ? contents : new byte[0];
        } catch (IOException _) {
            return new byte[0]; // The second attempt reports the cause, if the file is needed.
        }
    }

    /** Opens the file that {@link #next} has returned. */
    ChangeReader open() throws IOException {
        ChangeFile file = fetches.getFirst().file();
        byte[] contents = fetches.getFirst().contents().join();
        downloads.progress().accept(() -> "jangada: reading the changes up to " + file.last());
        return contents.length == 0
                ? timeline.open(file)
                : new ChangeReader(
                        new ByteArrayInputStream(contents),
                        timeline.clusterId(),
                        file.afterIndex());
    }
}
