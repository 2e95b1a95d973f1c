package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The acknowledged writes of an attached replica that are not yet durable in its own files.
 * Thread-safe. The log thread takes only the monitor, which is never held during I/O.
 */
final class ReplicaWrites {
    final long key;
    volatile Runnable failureSignal = () -> {};
    private final Disk files;
    private final List<RedoRecord> records = new ArrayList<>();

    /** The LSN of the last acknowledged write of each file, while a replay may repeat it. */
    private final Map<String, Long> lsnByFile = new HashMap<>();

    private long assignedLsn;
    private long acknowledgedLsn;
    private volatile boolean closed;
    private volatile @Nullable IOException failure;

    /** Held during I/O, and guards the field below. */
    private final Object io = new Object();

    /** How many of the records a read of the files already sees. */
    private int visible;

    ReplicaWrites(long key, Disk files) {
        this.key = key;
        this.files = files;
    }

    /** Notes that a write is about to enter the log, or returns false if it must not. */
    synchronized boolean assign(long lsn) {
        if (closed || failure != null) {
            return false;
        }
        assignedLsn = lsn;
        return true;
    }

    /**
     * Takes a write that is durable in the log, or returns false if it must not be acknowledged.
     */
    synchronized boolean acknowledge(RedoRecord record, String file, long lsn) {
        if (closed || failure != null) {
            return false;
        }
        records.add(record);
        lsnByFile.put(file, lsn);
        acknowledgedLsn = lsn;
        return true;
    }

    /** Takes no more writes, and returns the LSN of the last one that the log may hold. */
    synchronized long close() {
        closed = true;
        return assignedLsn;
    }

    boolean isClosed() {
        return closed;
    }

    void fail(IOException cause) {
        synchronized (this) {
            if (failure != null) {
                return;
            }
            failure = cause;
        }
        failureSignal.run();
    }

    @Nullable IOException failure() {
        return failure;
    }

    /** Returns 0 if no write of this file can be replayed. */
    synchronized long lastLsn(String file) {
        return lsnByFile.getOrDefault(file, 0L);
    }

    /** Notes that no write up to {@code lsn} can be replayed. */
    synchronized void onObsolete(long lsn) {
        lsnByFile.values().removeIf(last -> last <= lsn);
    }

    synchronized boolean isEmpty() {
        return records.isEmpty();
    }

    private synchronized List<RedoRecord> recordsFrom(int first) {
        return List.copyOf(records.subList(first, records.size()));
    }

    private synchronized void drop(int count) {
        records.subList(0, count).clear();
    }

    interface FileRead<T> {
        T run() throws IOException;
    }

    /**
     * Runs a read of {@code file} that sees the acknowledged writes. It excludes a flush, which
     * repeats older writes before those that have replaced them.
     */
    <T> T read(String file, FileRead<T> read) throws IOException {
        if (lastLsn(file) == 0) {
            return read.run();
        }
        synchronized (io) {
            List<RedoRecord> unwritten = recordsFrom(visible);
            write(unwritten, /* fsync= */ false);
            visible += unwritten.size();
            return read.run();
        }
    }

    /** Makes the acknowledged writes durable in the files, and returns the LSN of the last. */
    long flush() throws IOException {
        synchronized (io) {
            List<RedoRecord> all;
            long lsn;
            synchronized (this) {
                all = recordsFrom(0);
                lsn = acknowledgedLsn;
            }
            // This repeats the visible ones, whose writeback may have failed while the file was
            // closed.
            write(all, /* fsync= */ true);
            drop(all.size());
            visible = 0;
            return lsn;
        }
    }

    /** Makes the acknowledged writes durable outside the ring. Throws only if spilling fails. */
    void flushOrSpill(SpillFiles spills) throws IOException {
        synchronized (io) {
            try {
                flush();
            } catch (IOException unwritten) {
                List<RedoRecord> all = recordsFrom(0);
                if (!all.isEmpty()) {
                    spills.write(key, all);
                    drop(all.size());
                    visible = 0;
                }
            }
        }
    }

    private void write(List<RedoRecord> some, boolean fsync) throws IOException {
        IOException earlier = failure;
        if (earlier != null) {
            throw new IOException(earlier.getMessage(), earlier);
        }
        try {
            RedoWriter.write(files, some, fsync);
        } catch (IOException cause) {
            // Not a NoSpace, which the journal would take for survivable.
            IOException fatal =
                    new IOException(
                            "copying from the shared log to the replica's files failed: "
                                    + DiskErrors.describe(cause),
                            cause);
            fail(fatal);
            throw fatal;
        }
    }
}
