package io.jangada.node.internal.wal;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.disk.FileWindow;
import io.jangada.node.internal.disk.StorageId;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/**
 * The intact copies of entries whose records are damaged. They are kept in files beside the
 * segments, because writing into a segment could tear the acknowledged records next to the damage
 * (R12). Each file holds log records, and is deleted when its entries are compacted.
 *
 * <p>The Raft thread adds and truncates copies, {@link Lane#PREPARE} writes and deletes the files,
 * and any lane reads.
 */
public final class RepairFiles {
    private static final String PREFIX = "repaired-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-7][0-9a-f]{15}");
    private static final String TMP_FILE = "repaired.tmp";

    /** Salts the checksums in place of a segment number, which is never negative. */
    private static final long SALT = -1;

    private static final long DISK_FULL_PAUSE_NANOS = 1_000_000_000L;

    private final Disk disk;
    private final StorageId storageId;
    private final ConcurrentSkipListMap<Long, Copy> copies = new ConcurrentSkipListMap<>();
    private final AtomicReference<@Nullable Batch> unwritten = new AtomicReference<>();

    /** The highest index in each file. */
    private final TreeMap<String, Long> lastIndexes = new TreeMap<>();

    /** Recovery keeps these files, because the next start may be able to read them. */
    private final TreeSet<String> partlyUnreadable = new TreeSet<>();

    private long nextNumber = 1;
    private boolean diskFull;
    private long diskFullAtNanos;

    /** A copy of one entry. It is in memory until its file is durable. */
    private static final class Copy {
        final long term;
        volatile @Nullable Payload inMemory;
        String file = "";
        int offset;

        Copy(long term) {
            this.term = term;
        }
    }

    /** The term and the payload of a copy that was read. */
    public record Entry(long term, Payload payload) {
        /** Returns null if the record is corrupt or holds no entry. */
        static @Nullable Entry read(FileWindow window, WalRecordHeader header) {
            Payload.Kind kind = header.type().kind();
            Bytes bytes = header.readPayload(window);
            return kind == null || bytes == null
                    ? null
                    : new Entry(header.term(), new Payload(kind, bytes));
        }
    }

    private record Batch(
            Entries entries, List<Payload> payloads, List<Copy> copies, Runnable durable) {}

    private RepairFiles(Disk disk, StorageId storageId) {
        this.disk = disk;
        this.storageId = storageId;
    }

    public static boolean isRepairFile(String file) {
        return NAME.matcher(file).matches();
    }

    /** Finds the intact copies among {@code files}, which are sorted. Changes nothing. */
    public static RepairFiles find(Disk disk, StorageId storageId, List<String> files)
            throws IOException {
        RepairFiles found = new RepairFiles(disk, storageId);
        for (String file : files) {
            if (isRepairFile(file)) {
                found.scan(file);
                found.nextNumber = Long.parseLong(file.substring(PREFIX.length()), 16) + 1;
            }
        }
        return found;
    }

    private void scan(String file) throws IOException {
        FileWindow window = new FileWindow(disk, file, Integer.MAX_VALUE);
        lastIndexes.put(file, 0L);
        int offset = 0;
        while (offset + WalRecordHeader.BYTES <= window.limit) {
            WalRecordHeader header = WalRecordHeader.read(window, offset, storageId, SALT);
            if (header != null && header.hasIntactPayload(window)) {
                Copy copy = new Copy(header.term());
                copy.file = file;
                copy.offset = offset;
                copies.put(header.index(), copy);
                lastIndexes.merge(file, header.index(), Math::max);
                offset = header.end();
            } else {
                partlyUnreadable.add(file);
                offset += 8;
            }
        }
    }

    /**
     * Returns the copy of the entry at {@code index}, or null if there is no intact one.
     *
     * @param uncached whether to bypass the page cache
     */
    public @Nullable Entry read(long index, boolean uncached) {
        Copy copy = copies.get(index);
        if (copy == null) {
            return null;
        }
        Payload inMemory = copy.inMemory;
        if (inMemory != null) {
            return new Entry(copy.term, inMemory);
        }
        FileWindow window = FileWindow.tryOpen(disk, copy.file, FileLayout.BLOCK, uncached);
        if (window == null) {
            return null;
        }
        WalRecordHeader header = WalRecordHeader.read(window, copy.offset, storageId, SALT);
        return header == null || header.index() != index ? null : Entry.read(window, header);
    }

    /**
     * Ends recovery: drops the copies of entries that {@code log} does not hold, and deletes the
     * files that have no other.
     */
    public void retain(Entries log) throws IOException {
        copies.entrySet()
                .removeIf(each ->
                        each.getKey() < log.first()
                                || each.getKey() > log.last()
                                || log.term(each.getKey()) != each.getValue().term);
        TreeMap<String, Long> unused = new TreeMap<>(lastIndexes);
        copies.values().forEach(copy -> unused.remove(copy.file));
        for (String file : partlyUnreadable) {
            unused.remove(file);
            lastIndexes.put(file, log.last());
        }
        for (String file : unused.keySet()) {
            disk.delete(file);
            lastIndexes.remove(file);
        }
    }

    /**
     * Adds copies, which can be read at once. Returns false, and adds nothing, while the previous
     * ones are not durable yet.
     */
    public boolean add(Entries entries, List<Payload> payloads, Runnable durable) {
        if (unwritten.get() != null) {
            return false;
        }
        List<Copy> added = new ArrayList<>();
        for (long index = entries.first(); index <= entries.last(); index++) {
            Copy copy = new Copy(entries.term(index));
            copy.inMemory = payloads.get(added.size());
            added.add(copy);
            copies.put(index, copy);
        }
        unwritten.set(new Batch(entries, List.copyOf(payloads), added, durable));
        return true;
    }

    boolean hasUnwritten() {
        return unwritten.get() != null;
    }

    /** Drops the copies from {@code index} on, because other entries take their place. */
    public void truncateFrom(long index) {
        copies.tailMap(index).clear();
    }

    /**
     * Writes the new copies, or deletes a file. A full disk only postpones the write.
     *
     * @param firstIndex the first entry that the segments still hold
     */
    public boolean doWork(long firstIndex, long now) throws IOException {
        Batch batch = unwritten.get();
        if (batch != null && (!diskFull || now - diskFullAtNanos >= DISK_FULL_PAUSE_NANOS)) {
            String file = PREFIX + "%016x".formatted(nextNumber);
            diskFull = !tryWrite(batch, file);
            diskFullAtNanos = now;
            if (!diskFull) {
                publish(batch, file);
                return true;
            }
        }
        for (Map.Entry<String, Long> each : lastIndexes.entrySet()) {
            if (each.getValue() < firstIndex) {
                String file = each.getKey();
                copies.values().removeIf(copy -> copy.inMemory == null && copy.file.equals(file));
                try {
                    disk.delete(file);
                } catch (Disk.NoSpace full) {
                    return false;
                }
                lastIndexes.remove(file);
                return true;
            }
        }
        return false;
    }

    private boolean tryWrite(Batch batch, String file) throws IOException {
        int bytes = 0;
        for (Payload payload : batch.payloads) {
            bytes += WalRecordHeader.recordBytes(payload.size());
        }
        ByteBuffer records = ByteBuffer.allocate(bytes);
        WalRecordWriter writer = new WalRecordWriter(storageId);
        for (int i = 0; i < batch.copies.size(); i++) {
            Copy copy = batch.copies.get(i);
            Payload payload = batch.payloads.get(i);
            long index = batch.entries.first() + i;
            WalRecordType type = WalRecordType.of(payload.kind());
            copy.offset = records.position();
            writer.begin(SALT, 0, 0);
            writer.writeRecord(records, copy.offset, type, index, copy.term, payload.bytes());
        }
        try {
            disk.create(TMP_FILE, bytes);
            disk.write(TMP_FILE, 0, records.clear());
            disk.force(TMP_FILE);
            DirectoryChanges.publish(disk, TMP_FILE, file);
            return true;
        } catch (Disk.NoSpace full) {
            return false;
        }
    }

    private void publish(Batch batch, String file) {
        nextNumber++;
        lastIndexes.put(file, batch.entries.last());
        for (Copy copy : batch.copies) {
            copy.file = file;
            copy.inMemory = null; // This volatile write publishes the file and the offset.
        }
        unwritten.set(null);
        batch.durable.run();
    }
}
