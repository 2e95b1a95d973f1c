package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DualCopyFile;
import io.jangada.node.internal.disk.DualCopyWriter;
import io.jangada.node.internal.disk.MetadataBlock;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * Says which records are obsolete: those before the start of the log, and those of a replica up to
 * its <em>fence</em>. A change takes effect once both copies are durable. Thread-safe.
 */
final class CheckpointFile {
    static final String FILE = "checkpoint";

    /** As many as fit a metadata block. */
    private static final int FENCES_MAX = 250;

    private final DualCopyWriter writer;
    private final int firstCopy;
    private StorageId id;
    private @Nullable LogWitness witness;
    private int ringBlocks;
    private long sequence;
    private long start;
    private Map<Long, Long> fences = new TreeMap<>();

    private CheckpointFile(Disk disk, MetadataBlock best, boolean hasCorruptCopy) {
        writer = new DualCopyWriter(disk, FILE);
        // After a failed fsync, the copy that was written last may be intact only in the cache.
        firstCopy = hasCorruptCopy ? 1 - best.copy() : best.copy();
        id = best.storageId();
        sequence = best.sequence();
        ByteBuffer body = best.body();
        ringBlocks = body.getInt();
        start = body.getLong();
        while (body.hasRemaining()) {
            fences.put(body.getLong(), body.getLong());
        }
    }

    static void create(Disk disk, int ringBlocks) throws IOException {
        DualCopyFile.create(
                disk, FILE, encode(new StorageId(0, 0, 0), 1, ringBlocks, ringBlocks, Map.of()));
    }

    static CheckpointFile read(Disk disk) throws IOException {
        CheckpointFile file = tryRead(disk);
        if (file == null) {
            throw RedoRing.refusal(FILE + ": both copies are corrupt");
        }
        return file;
    }

    /** Returns null if both copies are corrupt. */
    static @Nullable CheckpointFile tryRead(Disk disk) throws IOException {
        try {
            DualCopyFile copies = DualCopyFile.read(disk, FILE, MetadataBlock.Kind.SHARED_LOG);
            MetadataBlock best = copies.best();
            return best == null ? null : new CheckpointFile(disk, best, copies.hasCorruptCopy());
        } catch (MetadataBlock.NewerFormatException newer) {
            throw new IOException("the shared log's " + newer.getMessage(), newer);
        }
    }

    private static MetadataBlock encode(
            StorageId id, long sequence, int ringBlocks, long start, Map<Long, Long> fences) {
        ByteBuffer body =
                ByteBuffer.allocate(12 + 16 * fences.size()).putInt(ringBlocks).putLong(start);
        fences.forEach((key, lsn) -> body.putLong(key).putLong(lsn));
        MetadataBlock.Kind kind = MetadataBlock.Kind.SHARED_LOG;
        return new MetadataBlock(kind, kind.newestVersion, 0, id, sequence, body.flip());
    }

    synchronized StorageId id() {
        return id;
    }

    /** Takes an id that follows from {@code unique}. The next change stores it. */
    synchronized void renewId(String unique) {
        id =
                new StorageId(
                        0,
                        unique.chars().asLongStream().reduce(0, (hash, c) -> hash * 1_000_003 + c),
                        0);
    }

    /** Makes every later {@link #advance} known to {@code next}. */
    synchronized void setWitness(LogWitness next) {
        witness = next;
    }

    synchronized int ringBlocks() {
        return ringBlocks;
    }

    /** Only while the log is empty and not started. */
    synchronized void setRingBlocks(int blocks) throws IOException {
        ringBlocks = blocks;
        write(start, fences);
    }

    /** The number of the log's first block. */
    synchronized long start() {
        return start;
    }

    synchronized boolean isObsolete(long replicaKey, long lsn) {
        return lsn < RedoRing.lsn(start) || lsn <= fences.getOrDefault(replicaKey, 0L);
    }

    synchronized void advance(long block) throws IOException {
        Map<Long, Long> next = new TreeMap<>(fences);
        next.values().removeIf(lsn -> lsn < RedoRing.lsn(block));
        write(block, next);
        if (witness != null) {
            try {
                witness.write(id, block);
            } catch (Disk.NoSpace ignored) {
                // The witness may lag, and the next checkpoint writes it again.
            }
        }
    }

    /** Makes a replica's records up to {@code lsn} obsolete, or returns false for lack of room. */
    synchronized boolean tryFence(long replicaKey, long lsn) throws IOException {
        if (!isObsolete(replicaKey, lsn)) {
            Map<Long, Long> next = new TreeMap<>(fences);
            next.put(replicaKey, lsn);
            if (next.size() > FENCES_MAX) {
                return false;
            }
            write(start, next);
        }
        return true;
    }

    private void write(long nextStart, Map<Long, Long> nextFences) throws IOException {
        // Each copy has its own sequence number, so that a start can tell which was written last.
        writer.write(firstCopy, () -> encode(id, ++sequence, ringBlocks, nextStart, nextFences));
        start = nextStart;
        fences = nextFences;
    }
}
