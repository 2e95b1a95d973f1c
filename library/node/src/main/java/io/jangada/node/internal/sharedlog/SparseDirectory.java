package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DirectReader;
import io.jangada.node.internal.disk.DirectoryEntries;
import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.internal.disk.DurableText;
import io.jangada.node.internal.disk.UninterruptibleFile;
import io.jangada.node.internal.lineage.BootFile;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/** A real directory of sparse files, whose descriptors come from a shared cache. */
final class SparseDirectory implements Disk {
    private static final Set<StandardOpenOption> CREATE_OR_REPLACE =
            Set.of(
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING);

    private final Path directory;
    private final DescriptorCache descriptors;
    private final DirectReader directReader;
    private final DirectoryEntries names;

    SparseDirectory(Path directory, DescriptorCache descriptors, DirectReader directReader)
            throws IOException {
        this.directory = directory;
        this.descriptors = descriptors;
        this.directReader = directReader;
        this.names = new DirectoryEntries(directory);
        // Whoever wrote a boot had made the directory's name durable before.
        if (!Files.exists(directory.resolve(BootFile.FILE))) {
            FileDisk.create(directory);
        }
        // A late read may have reopened a file of an earlier directory of this name.
        descriptors.evict(directory);
    }

    private DescriptorCache.Handle acquire(String file) throws IOException {
        return descriptors.acquire(directory.resolve(file));
    }

    @Override
    public List<String> list() throws IOException {
        return names.list();
    }

    @Override
    public boolean exists(String file) throws IOException {
        return names.exists(file);
    }

    @Override
    public long size(String file) throws IOException {
        try (DescriptorCache.Handle handle = acquire(file)) {
            return handle.file.size();
        }
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        try (DescriptorCache.Handle handle = acquire(file)) {
            return handle.file.readFully(position, target);
        }
    }

    @Override
    public int readUncached(String file, long position, ByteBuffer target) throws IOException {
        int count = directReader.read(directory.resolve(file), position, target);
        return count >= 0 ? count : read(file, position, target);
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        try (UninterruptibleFile created =
                UninterruptibleFile.open(directory.resolve(file), CREATE_OR_REPLACE, ownerOnly())) {
            if (bytes > 0) {
                // A channel extends a file only by a write. The truncation frees that block again.
                created.writeFully(bytes, ByteBuffer.allocate(1));
                created.truncate(bytes);
            }
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    private FileAttribute<?>[] ownerOnly() {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        try (DescriptorCache.Handle handle = acquire(file)) {
            handle.file.writeFully(position, bytes);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    @Override
    public void force(String file) throws IOException {
        try (DescriptorCache.Handle handle = acquire(file)) {
            // fdatasync covers the size and newly allocated blocks.
            handle.file.force(false);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    @Override
    public void forceDirectory() throws IOException {
        DurableText.force(directory);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        names.rename(from, to);
        descriptors.evict(directory.resolve(from));
        descriptors.evict(directory.resolve(to));
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        try (DescriptorCache.Handle handle = acquire(file)) {
            handle.file.truncate(bytes);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    @Override
    public void delete(String file) throws IOException {
        names.delete(file);
        descriptors.evict(directory.resolve(file));
    }

    @Override
    public void lock(String owner) {}

    @Override
    public void requireLock() {}

    @Override
    public void submit(Operation operation, Completion done) {
        IOException failure = null;
        try {
            switch (operation) {
                case Operation.Write(String file, List<Piece> pieces) -> {
                    for (Piece piece : pieces) {
                        write(file, piece.position(), piece.bytes());
                    }
                    force(file);
                }
                case Operation.Read(String file, long position, ByteBuffer target) ->
                        read(file, position, target);
            }
        } catch (IOException thrown) {
            failure = thrown;
        }
        done.done(failure);
    }

    @Override
    public void close() throws IOException {
        descriptors.evict(directory);
    }
}
