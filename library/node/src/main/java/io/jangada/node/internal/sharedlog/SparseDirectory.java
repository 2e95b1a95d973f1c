package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DirectoryDisk;
import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.internal.disk.UninterruptibleFile;
import io.jangada.node.internal.lineage.BootFile;
import io.jangada.node.storage.FileDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** A real directory of sparse files, whose descriptors come from a shared cache. */
final class SparseDirectory extends DirectoryDisk {
    private final GroupFiles descriptors;

    SparseDirectory(Path directory, GroupFiles descriptors) throws IOException {
        super(directory);
        this.descriptors = descriptors;
        // Whoever wrote a boot had made the directory's name durable before.
        if (!Files.exists(directory.resolve(BootFile.FILE))) {
            FileDisk.create(directory);
        }
        // A late read may have reopened a file of an earlier directory of this name.
        descriptors.evict(directory);
    }

    @Override
    protected Handle acquire(String file) throws IOException {
        return descriptors.acquire(directory.resolve(file));
    }

    @Override
    protected void evict(String file) throws IOException {
        descriptors.evict(directory.resolve(file));
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        try (UninterruptibleFile created =
                UninterruptibleFile.openPrivate(directory.resolve(file), CREATE_OR_REPLACE)) {
            if (bytes > 0) {
                // A channel extends a file only by a write. The truncation frees that block again.
                created.writeFully(bytes, ByteBuffer.allocate(1));
                created.truncate(bytes);
            }
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    /** An fdatasync covers the size and newly allocated blocks. */
    @Override
    public void force(String file) throws IOException {
        force(file, /* metadata= */ false);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        super.rename(from, to);
        evict(from); // A checkpoint or a read may have opened them again meanwhile.
        evict(to);
    }

    @Override
    public long usableBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public void lock(String owner) {}

    @Override
    public void requireLock() {}

    @Override
    public void close() throws IOException {
        descriptors.evict(directory);
    }
}
