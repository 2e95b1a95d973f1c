package io.jangada.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Tests for room by writing a file, because the free space that a file system reports ignores the
 * quota of a user or group. Thread-safe.
 */
final class RoomProbe {
    private static final System.Logger LOG = System.getLogger(RoomProbe.class.getName());

    private static final String FILE = "room-probe";
    private static final int BUFFER_BYTES = 64 << 10;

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
        Path file = directory.resolve(FILE);
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE),
                        EngineFiles.ownerOnlyFile(directory))) {
            // Zeros would take no space on a file system that compresses.
            SplittableRandom random = new SplittableRandom(bytes);
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            for (long written = 0; written < bytes; ) {
                random.nextBytes(buffer.array());
                written += channel.write(buffer.clear());
            }
            channel.force(false); // Some file systems check the quota only now.
            return true;
        } catch (IOException error) {
            LOG.log(System.Logger.Level.DEBUG, "cannot write " + file, error);
            return false;
        }
    }
}
