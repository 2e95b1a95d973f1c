package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.internal.disk.FileLayout;
import io.jangada.node.internal.wal.IdentityFile;
import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the acknowledged writes that a replica's files have failed to take, in the log's directory,
 * so that the replica neither loses them nor pins the log. One thread at a time for each replica.
 *
 * <p>A failed fsync of the directory may drop a change that later processes still see (R15). So the
 * host replaces a replayed file with a tombstone before deleting it. If that fails, the replica's
 * next start still finds a file, and repeats both steps.
 */
record SpillFiles(Disk disk) {
    private static final String PREFIX = "spill-";

    /** The suffix of a complete file between the two steps of {@link #renameAgain}. */
    private static final String RENAMED = ".renamed";

    private static String name(long replicaKey) {
        return PREFIX + HexFormat.of().toHexDigits(replicaKey);
    }

    /** The only record of a file whose writes were replayed. It writes nothing. */
    private static RedoRecord tombstone(long replicaKey) {
        return RedoRecord.of(replicaKey, new Disk.Operation.Write(IdentityFile.FILE, List.of()));
    }

    private boolean exists(long replicaKey) throws IOException {
        return disk.exists(name(replicaKey));
    }

    /** Whether there are writes that the replica's files may lack. */
    boolean has(long replicaKey) throws IOException {
        return exists(replicaKey) && !isTombstone(replicaKey);
    }

    private boolean isTombstone(long replicaKey) throws IOException {
        ByteBuffer tombstone = encode(List.of(tombstone(replicaKey)));
        return disk.size(name(replicaKey)) == tombstone.limit()
                && readBytes(name(replicaKey)).equals(tombstone);
    }

    private static ByteBuffer encode(List<RedoRecord> records) {
        int size = records.stream().mapToInt(RedoRecord::size).sum();
        ByteBuffer bytes = ByteBuffer.allocate(size + Integer.BYTES);
        records.forEach(record -> bytes.put(record.encoded()));
        return bytes.putInt(FileLayout.crc(bytes, 0, size)).flip();
    }

    void write(long replicaKey, List<RedoRecord> records) throws IOException {
        ByteBuffer bytes = encode(records);
        String temporary = name(replicaKey) + ".tmp";
        disk.create(temporary, bytes.limit());
        for (int at = 0; at < bytes.limit(); at += RedoWriter.WRITE_BYTES_MAX) {
            disk.write(temporary, at, chunk(bytes, at));
        }
        disk.force(temporary);
        DirectoryChanges.replace(disk, temporary, name(replicaKey));
    }

    /** Makes durable the name that an earlier process gave to a file. Needs no free space. */
    void renameAgain(long replicaKey) throws IOException {
        disk.rename(name(replicaKey), name(replicaKey) + RENAMED);
        DirectoryChanges.replace(disk, name(replicaKey) + RENAMED, name(replicaKey));
    }

    private static ByteBuffer chunk(ByteBuffer bytes, int at) {
        return bytes.slice(at, Math.min(RedoWriter.WRITE_BYTES_MAX, bytes.limit() - at));
    }

    /**
     * Moves the kept writes, if any, into {@code files}. The replica must not write before this
     * succeeds, or a spill file that a power cut brings back would overwrite its later writes.
     */
    void drain(long replicaKey, Disk files) throws IOException {
        if (exists(replicaKey)) {
            if (!isTombstone(replicaKey)) {
                replay(replicaKey, files);
            }
            deleteReplayed(replicaKey);
        }
    }

    private void deleteReplayed(long replicaKey) throws IOException {
        try {
            write(replicaKey, List.of(tombstone(replicaKey)));
            delete(replicaKey);
        } catch (IOException failure) {
            throw new IOException(
                    "the shared log's %s cannot be deleted: %s; remove the cause and reopen the group"
                            .formatted(name(replicaKey), DiskErrors.describe(failure)),
                    failure);
        }
    }

    private void replay(long replicaKey, Disk files) throws IOException {
        try {
            RedoReplay.replay(files, read(name(replicaKey)));
        } catch (IOException failure) {
            throw new IOException(
                    "the replica's files lack the writes in the shared log's %s: %s; remove the cause or replace the replica"
                            .formatted(name(replicaKey), DiskErrors.describe(failure)),
                    failure);
        }
    }

    private ByteBuffer readBytes(String file) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate((int) Math.min(disk.size(file), RedoRing.CAPACITY_BYTES_MAX));
        for (int at = 0; at < bytes.limit(); at += RedoWriter.WRITE_BYTES_MAX) {
            disk.read(file, at, chunk(bytes, at));
        }
        return bytes;
    }

    private List<RedoRecord> read(String file) throws IOException {
        ByteBuffer bytes = readBytes(file);
        int size = bytes.limit() - Integer.BYTES;
        if (size <= 0 || bytes.getInt(size) != FileLayout.crc(bytes, 0, size)) {
            throw new IOException("that file is corrupt");
        }
        List<RedoRecord> records = new ArrayList<>();
        while (bytes.position() < size) {
            records.add(RedoRecord.read(bytes));
        }
        return records;
    }

    void delete(long replicaKey) throws IOException {
        if (exists(replicaKey)) {
            DirectoryChanges.delete(disk, name(replicaKey));
        }
    }

    /** Removes the suffix that an interrupted {@link #renameAgain} has left. */
    void restoreNames() throws IOException {
        for (String file : disk.list()) {
            if (file.startsWith(PREFIX) && file.endsWith(RENAMED)) {
                disk.rename(file, file.substring(0, file.length() - RENAMED.length()));
            }
        }
    }

    /** Deletes incomplete files, and those of other replicas than these. */
    void retain(Set<Long> replicaKeys) throws IOException {
        Set<String> unwanted = new TreeSet<>(disk.list());
        unwanted.removeIf(file -> !file.startsWith(PREFIX));
        if (!unwanted.isEmpty()) {
            replicaKeys.forEach(key -> unwanted.remove(name(key)));
            for (String file : unwanted) {
                disk.delete(file);
            }
            disk.forceDirectory();
        }
    }
}
