package io.jangada.node.internal.disk;

import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.util.function.Supplier;

/**
 * Rewrites a {@link DualCopyFile} that stays in use after a write has found the disk full. The next
 * write begins with the copy that failed, because only the other is known to be intact. Not
 * thread-safe.
 */
public final class DualCopyWriter {
    private static final int NONE = -1;

    private final Disk disk;
    private final String file;
    private int failedCopy = NONE;

    public DualCopyWriter(Disk disk, String file) {
        this.disk = disk;
        this.file = file;
    }

    /**
     * Writes and fsyncs one copy and then the other.
     *
     * @param usualFirst the copy (0 or 1) that comes first unless the last write has failed
     * @param contents called once for each copy
     */
    public void write(int usualFirst, Supplier<MetadataBlock> contents) throws IOException {
        int first = failedCopy == NONE ? usualFirst : failedCopy;
        for (int copy : new int[] {first, 1 - first}) {
            failedCopy = copy;
            disk.write(file, (long) copy * MetadataBlock.BYTES, contents.get().encode(copy));
            disk.force(file);
        }
        failedCopy = NONE;
    }
}
