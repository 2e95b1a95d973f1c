package io.jangada.rocksdb;

import io.jangada.kv.engine.EngineException;

import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Watches the free space of an engine directory. The disk counts as full while there is still room
 * for a flush, because RocksDB accepts no write at all after a flush has failed. Thread-safe.
 */
final class DiskSpace {
    private static final System.Logger LOG = System.getLogger(DiskSpace.class.getName());

    static final String RESERVE_FILE = "reserve";

    /** Opening an engine writes a new manifest, which RocksDB keeps below this size. */
    static final int RESERVE_BYTES = 4 << 20;

    /** Room for the small files of the engine and of its owner. */
    static final long MARGIN_BYTES = 2L * RESERVE_BYTES;

    /** Space is low below this much beyond the headroom, since the owner's files are large too. */
    static final long LOW_BYTES = 128L << 20;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path root;
    private final long headroomBytes;
    private final LongSupplier usableBytes;

    private final FlushReserve flushReserve;
    private final RoomProbe probe;
    private final RoomProbe claim;
    private volatile boolean full;
    private volatile boolean low;

    private boolean refusalLogged;

    DiskSpace(Path root, long writeBufferBytes, LongSupplier usableBytes) {
        this.root = root;
        this.headroomBytes = writeBufferBytes + MARGIN_BYTES;
        this.usableBytes = usableBytes;
        this.flushReserve = new FlushReserve(root);
        this.probe = new RoomProbe(root);
        this.claim = new RoomProbe(root);
    }

    /** The free space at {@code path}, or unlimited if it is unknown, as before the path exists. */
    static long usableBytes(Path path) {
        File directory = path.toFile();
        long usable = directory.getUsableSpace();
        return usable > 0 || directory.getTotalSpace() > 0 ? usable : Long.MAX_VALUE;
    }

    long headroomBytes() {
        return headroomBytes;
    }

    /** The result of the last {@link #measure}. */
    boolean isFull() {
        return full;
    }

    boolean isLow() {
        return low;
    }

    /** Grows the reserve to hold a flush of {@code bufferedBytes}, while space is not low. */
    void reserveFor(long bufferedBytes) {
        long wanted = Math.min(headroomBytes, bufferedBytes + MARGIN_BYTES);
        boolean grown = true;
        while (grown && flushReserve.bytes() < wanted) {
            grown = measure() >= headroomBytes + LOW_BYTES && flushReserve.grow();
        }
    }

    /** Gives up as much of the reserve as it takes to have {@code bytes} free, if it can. */
    boolean tryMakeRoom(long bytes) {
        long missing = bytes - measure();
        if (missing > 0) {
            flushReserve.release(missing);
        }
        return missing <= 0 || measure() >= bytes;
    }

    /** Whether a quota leaves {@code bytes} beyond the headroom; see {@link RoomProbe}. */
    boolean probeRoomIfDue(long bytes) {
        return probe.probeIfDue(headroomBytes + bytes);
    }

    /**
     * btrfs frees the blocks of deleted files only every 30 s, or when a write needs them.
     * Elsewhere, such a write would only take the last room for a moment.
     */
    void claimDeletedBlocks() {
        long usable = full ? usableBytes.getAsLong() : Long.MAX_VALUE;
        if (usable < MARGIN_BYTES && isBtrfs()) {
            claim.probeIfDue(usable + RESERVE_BYTES);
        }
    }

    private boolean isBtrfs() {
        try {
            return Files.getFileStore(root).type().equals("btrfs");
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Gives up one file of the reserve, whatever the file system reports as free. */
    void releaseSome() {
        flushReserve.release(FlushReserve.FILE_BYTES);
    }

    /** Updates {@link #isFull} and {@link #isLow}, and returns the free space. */
    synchronized long measure() {
        long usable = usableBytes.getAsLong();
        low = usable < headroomBytes + LOW_BYTES;
        if (!full && usable < headroomBytes) {
            full = true;
            LOG.log(
                    Level.WARNING,
                    "the disk is full: the store in %s needs %d free bytes, but has only %d; writes are refused until there is room: delete keys and compact, free space on the disk, or enlarge it"
                            .formatted(root, headroomBytes, usable));
        } else if (full && usable >= headroomBytes + MARGIN_BYTES) {
            full = false;
            LOG.log(Level.INFO, "the disk has room again for the store in " + root);
            createReserve();
        }
        return usable;
    }

    /** Logs the start of a shortage that {@link #measure} may not see, such as one of inodes. */
    synchronized void onWriteRefused(Exception error) {
        if (!refusalLogged) {
            refusalLogged = true;
            LOG.log(
                    Level.WARNING,
                    "the disk is full: the store cannot write: "
                            + error.getMessage()
                            + "; writes are refused until there is room: check the free space,"
                            + " the free inodes and any disk quota");
        }
    }

    synchronized void onWriteAccepted() {
        if (refusalLogged) {
            refusalLogged = false;
            LOG.log(Level.INFO, "the store can write again in " + root);
        }
    }

    /**
     * Waits until the disk has {@code bytes} free.
     *
     * @param requireOpen throws to end the wait
     */
    void await(long bytes, Runnable requireOpen) {
        while (measure() < bytes) {
            pause();
            requireOpen.run();
        }
    }

    /** Waits a moment before another attempt. */
    void pause() {
        LockSupport.parkNanos(RETRY_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw EngineException.failure(
                    "interrupted while the disk of " + root + " was full", null);
        }
    }

    /** Gives up the reserve if an engine could not be opened otherwise. */
    synchronized void releaseReserveIfNeeded() throws IOException {
        if (measure() < RESERVE_BYTES) {
            Files.deleteIfExists(root.resolve(RESERVE_FILE));
        }
    }

    /** Completes the reserve if there is room. It needs no fsync, as each start checks its size. */
    synchronized void createReserve() {
        Path file = root.resolve(RESERVE_FILE);
        if (full || file.toFile().length() >= RESERVE_BYTES) {
            return;
        }
        try (FileChannel reserve =
                EngineFiles.openOwnerOnly(root, RESERVE_FILE, StandardOpenOption.APPEND)) {
            EngineFiles.fillWithNoise(reserve, RESERVE_BYTES);
        } catch (IOException error) {
            LOG.log(
                    Level.WARNING,
                    "cannot write " + file + ", so a start on a full disk may fail: " + error);
        }
    }
}
