package io.jangada.rocksdb;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/**
 * Tests for room by writing a file, because the free space that a file system reports ignores the
 * quota of a user or group. Thread-safe.
 */
final class RoomProbe {
    private static final System.Logger LOG = System.getLogger(RoomProbe.class.getName());

    private static final String FILE = "room-probe";

    /** A failed attempt uses up the quota for a moment. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;

    private boolean started;
    private long triedAtNanos;

    RoomProbe(Path directory) {
        this.directory = directory;
    }

    /**
     * Returns whether {@code bytes} could be written. Within an interval of the first call or of
     * the last attempt, it returns false at once.
     */
    synchronized boolean probeIfDue(long bytes) {
        if (started && System.nanoTime() - triedAtNanos < INTERVAL_NANOS) {
            return false;
        }
        boolean written = started && tryWrite(bytes);
        started = true;
        triedAtNanos = System.nanoTime();
        return written;
    }

    private boolean tryWrite(long bytes) {
        try (FileChannel channel =
                EngineFiles.openOwnerOnly(directory, FILE, StandardOpenOption.DELETE_ON_CLOSE)) {
            EngineFiles.fillWithNoise(channel, bytes);
            channel.force(false); // Some file systems check the quota only now.
            return true;
        } catch (IOException error) {
            LOG.log(System.Logger.Level.DEBUG, "cannot write " + directory.resolve(FILE), error);
            return false;
        }
    }
}
