package io.jangada.server.datadir;

import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A {@link Disk} decorator that logs a slow recovery, and when the disk becomes full or has free
 * space again. It also keeps a new WAL segment from taking the room that the store needs for a
 * flush, because the log can shrink only after one.
 */
final class MonitoredDisk implements Disk {
    private static final System.Logger LOG = System.getLogger(MonitoredDisk.class.getName());

    /** Smaller files may use the headroom: a checkpoint needs them in order to free segments. */
    private static final long LARGE_FILE_BYTES = 16 << 20;

    private final Disk disk;
    private final LongSupplier headroomBytes;
    private final Runnable releaseReserve;

    /** The size of the largest file that did not fit; 0 while the disk has free space. */
    private final AtomicLong refusedBytes = new AtomicLong();

    /**
     * The files and the kinds of directory change that found the disk full at their last attempt.
     */
    private final Set<String> refusedChanges = ConcurrentHashMap.newKeySet();

    /** Null once recovery has ended. */
    private volatile @Nullable RecoveryProgress recovery =
            new RecoveryProgress(System::nanoTime, line -> LOG.log(Level.INFO, line));

    MonitoredDisk(Disk disk, LongSupplier headroomBytes, Runnable releaseReserve) {
        this.releaseReserve = releaseReserve;
        this.headroomBytes = headroomBytes;
        this.disk = disk;
    }

    void endRecovery() {
        recovery = null;
    }

    @Override
    public void submit(Operation operation, Completion done) {
        disk.submit(
                operation,
                operation instanceof Operation.Write write
                        ? new MonitoredWrite(write.file(), done)
                        : done);
    }

    /** On a copy-on-write file system, even the preallocated log and the vote need free space. */
    private final class MonitoredWrite implements Completion {
        private final String file;
        private final Completion next;

        MonitoredWrite(String file, Completion next) {
            this.file = file;
            this.next = next;
        }

        @Override
        public void done(@Nullable IOException failure) {
            if (failure instanceof NoSpace) {
                releaseReserve.run();
                if (refusedChanges.add(file)) {
                    logFull("write or fsync of " + file + " failed: " + failure.getMessage());
                }
            } else if (failure == null && refusedChanges.remove(file)) {
                LOG.log(Level.INFO, "the disk has room again for " + file);
            }
            next.done(failure);
        }
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public boolean exists(String file) throws IOException {
        return disk.exists(file);
    }

    @Override
    public long size(String file) throws IOException {
        return disk.size(file);
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        RecoveryProgress progress = recovery;
        if (progress != null) {
            progress.onRead(file, target.remaining());
        }
        return disk.read(file, position, target);
    }

    @Override
    public int readUncached(String file, long position, ByteBuffer target) throws IOException {
        return disk.readUncached(file, position, target);
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        try {
            requireHeadroom(file, bytes);
            disk.create(file, bytes);
        } catch (NoSpace refused) {
            if (refusedBytes.getAndAccumulate(Math.max(1, bytes), Math::max) == 0) {
                logFull(refused.getMessage());
            }
            throw refused;
        }
        // The small files of a snapshot may fit while the next segment still does not.
        long needed = refusedBytes.get();
        if (needed > 0 && bytes >= needed && refusedBytes.compareAndSet(needed, 0)) {
            LOG.log(Level.INFO, "the disk has room again for the log and its snapshots");
        }
    }

    private static void logFull(@Nullable String cause) {
        LOG.log(
                Level.WARNING,
                "the disk is full: {0}; writes are refused with alarm NOSPACE once the log cannot"
                        + " grow: delete keys and compact, free space on the disk, or enlarge it",
                cause);
    }

    private interface DirectoryChange {
        void run() throws IOException;
    }

    private void monitor(String kind, DirectoryChange change) throws IOException {
        try {
            change.run();
        } catch (NoSpace refused) {
            if (refusedChanges.add(kind)) {
                logFull(kind + " failed: " + refused.getMessage());
            }
            throw refused;
        }
        if (refusedChanges.remove(kind)) {
            LOG.log(Level.INFO, "the disk has room again for " + kind);
        }
    }

    private void requireHeadroom(String file, long bytes) throws NoSpace {
        long headroom = bytes < LARGE_FILE_BYTES ? 0 : headroomBytes.getAsLong();
        if (headroom == 0) {
            return;
        }
        long usable = disk.usableBytes();
        if (usable < bytes + headroom) {
            throw new NoSpace(
                    "%s needs %d bytes and the store %d, but only %d are free"
                            .formatted(file, bytes, headroom, usable),
                    null);
        }
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        disk.write(file, position, bytes);
    }

    @Override
    public void force(String file) throws IOException {
        disk.force(file);
    }

    @Override
    public void forceDirectory() throws IOException {
        monitor("a directory fsync", disk::forceDirectory);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        monitor("a rename", () -> disk.rename(from, to));
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        disk.truncate(file, bytes);
    }

    @Override
    public void delete(String file) throws IOException {
        disk.delete(file);
    }

    @Override
    public long usableBytes() {
        return disk.usableBytes();
    }

    @Override
    public void lock(String owner) throws IOException {
        disk.lock(owner);
    }

    @Override
    public void requireLock() throws IOException {
        disk.requireLock();
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
