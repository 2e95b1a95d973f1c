package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DirectoryChanges;
import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.internal.disk.FileLayout;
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
 */
record SpillFiles(Disk disk) {
    private static final String PREFIX = "spill-";

    private static String name(long replicaKey) {
        return PREFIX + HexFormat.of().toHexDigits(replicaKey);
    }

    boolean has(long replicaKey) throws IOException {
        return disk.list().contains(name(replicaKey));
    }

    void write(long replicaKey, List<RedoRecord> records) throws IOException {
        int size = records.stream().mapToInt(RedoRecord::size).sum();
        ByteBuffer bytes = ByteBuffer.allocate(size + Integer.BYTES);
        records.forEach(record -> bytes.put(record.encoded()));
        bytes.putInt(FileLayout.crc(bytes, 0, size));
        String temporary = name(replicaKey) + ".tmp";
        disk.create(temporary, bytes.limit());
        for (int at = 0; at < bytes.limit(); at += RedoWriter.WRITE_BYTES_MAX) {
            disk.write(temporary, at, chunk(bytes, at));
        }
        disk.force(temporary);
        DirectoryChanges.publish(disk, temporary, name(replicaKey));
    }

    private static ByteBuffer chunk(ByteBuffer bytes, int at) {
        return bytes.slice(at, Math.min(RedoWriter.WRITE_BYTES_MAX, bytes.limit() - at));
    }

    /** Makes the kept writes durable in {@code files}. */
    void replay(long replicaKey, Disk files) throws IOException {
        try {
            RedoReplay.replay(files, read(name(replicaKey)));
        } catch (IOException failure) {
            throw new IOException(
                    "the replica's files lack the writes in the shared log's %s: %s; remove the cause or replace the replica"
                            .formatted(name(replicaKey), DiskErrors.describe(failure)),
                    failure);
        }
    }

    private List<RedoRecord> read(String file) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate((int) Math.min(disk.size(file), RedoRing.CAPACITY_BYTES_MAX));
        for (int at = 0; at < bytes.limit(); at += RedoWriter.WRITE_BYTES_MAX) {
            disk.read(file, at, chunk(bytes, at));
        }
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
        DirectoryChanges.delete(disk, name(replicaKey));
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
