package io.jangada.node.storage;

import io.jangada.node.internal.disk.DirectReader;
import io.jangada.node.internal.disk.DirectoryEntries;
import io.jangada.node.internal.disk.DirectoryLocks;
import io.jangada.node.internal.disk.DiskErrors;
import io.jangada.node.internal.disk.DurableText;
import io.jangada.node.internal.disk.FilePermissions;
import io.jangada.node.internal.disk.UninterruptibleFile;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@link Disk} backed by a directory of the file system. All operations run on the calling
 * thread. An interrupt does not affect them, and stays set.
 *
 * <p>On POSIX file systems, the files and the directory are accessible only to their owner.
 */
public final class FileDisk implements Disk {

    /** Linux caches a larger write in larger folios, and each fsync walks all blocks of a folio. */
    private static final int ZERO_BUFFER_BYTES = 64 << 10;

    /** The log's fsyncs queue behind the zeros that another fsync has given to the device. */
    private static final int ZERO_BYTES_PER_FSYNC = 64 * ZERO_BUFFER_BYTES;

    private static final Set<StandardOpenOption> OPEN_EXISTING =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
    private static final Set<StandardOpenOption> CREATE_OR_REPLACE =
            Set.of(
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING);

    private final Path directory;
    private final FileAttribute<?>[] attributes;
    private final DirectReader directReader = new DirectReader();

    /**
     * Open files. Concurrent because all lanes share the map, although they use different files.
     */
    private final Map<String, UninterruptibleFile> channels = new ConcurrentHashMap<>();

    private @Nullable HeldLock lock;

    /**
     * The held lock. {@code fileKey} identifies the lock file, so that a replacement is detected.
     */
    private record HeldLock(
            UninterruptibleFile channel, @Nullable Object fileKey, ByteBuffer owner) {}

    private FileDisk(Path directory, FileAttribute<?>[] attributes) {
        this.directory = directory;
        this.attributes = attributes;
    }

    /** Opens {@code directory}. If it does not exist, creates it and its parents durably. */
    public static Disk open(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        create(absolute);
        // Use the real path, so that one directory cannot be locked twice under two names.
        return new FileDisk(
                absolute.toRealPath(), FilePermissions.ownerOnly(absolute, "rw-------"));
    }

    /**
     * Durably creates {@code directory} and its parents, accessible only to their owner, unless
     * they exist.
     */
    public static void create(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            syncParentOf(directory.toRealPath());
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null) {
            throw new NoSuchFileException(directory.toString());
        }
        create(parent);
        try {
            Files.createDirectory(directory, FilePermissions.ownerOnly(parent, "rwx------"));
        } catch (FileAlreadyExistsException exists) {
            // Another member that is starting may have created a shared parent.
            if (!Files.isDirectory(directory)) {
                throw exists;
            }
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
        DurableText.force(directory);
        DurableText.force(parent);
    }

    /**
     * Fsyncs the parent of an existing directory, which may have been created only just now. Skips
     * a mount point, whose contents do not depend on the parent.
     */
    private static void syncParentOf(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null
                && Files.isReadable(parent)
                && Files.getFileStore(parent).equals(Files.getFileStore(directory))) {
            DurableText.force(parent);
        }
    }

    @Override
    public List<String> list() throws IOException {
        return new DirectoryEntries(directory).list();
    }

    @Override
    public boolean exists(String file) throws IOException {
        return new DirectoryEntries(directory).exists(file);
    }

    @Override
    public long size(String file) throws IOException {
        return channel(file).size();
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        return channel(file).readFully(position, target);
    }

    @Override
    public int readUncached(String file, long position, ByteBuffer target) throws IOException {
        int count = directReader.read(directory.resolve(file), position, target);
        return count >= 0 ? count : read(file, position, target);
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        closeChannel(file);
        requireFreeSpace(file, bytes);
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(bytes, ZERO_BUFFER_BYTES));
        try {
            UninterruptibleFile channel =
                    UninterruptibleFile.open(
                            directory.resolve(file), CREATE_OR_REPLACE, attributes);
            channels.put(file, channel);
            for (long position = 0; position < bytes; position += zeros.limit()) {
                if (position > 0 && position % ZERO_BYTES_PER_FSYNC == 0) {
                    channel.force(false);
                }
                zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - position));
                channel.writeFully(position, zeros);
            }
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    /**
     * Checks the free space first, so that retries do not fill up a disk that other programs use.
     * The space of the file being replaced counts as free.
     */
    private void requireFreeSpace(String file, long bytes) throws IOException {
        FileStore store = Files.getFileStore(directory);
        Path old = directory.resolve(file);
        long freeBytes = store.getUsableSpace() + (Files.exists(old) ? Files.size(old) : 0);
        // Some file systems report a total size of zero.
        if (store.getTotalSpace() > 0 && freeBytes < bytes) {
            throw new NoSpace(
                    file + " needs " + bytes + " bytes, but only " + freeBytes + " are free", null);
        }
    }

    @Override
    public long usableBytes() {
        File folder = directory.toFile();
        // Some file systems report a total size of zero, and so does a failed call.
        return folder.getTotalSpace() > 0 ? folder.getUsableSpace() : Long.MAX_VALUE;
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        try {
            channel(file).writeFully(position, bytes);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    @Override
    public void force(String file) throws IOException {
        try {
            channel(file).force(true);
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
        closeChannel(from);
        closeChannel(to);
        new DirectoryEntries(directory).rename(from, to);
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        try {
            channel(file).truncate(bytes);
        } catch (IOException failure) {
            throw DiskErrors.classify(failure);
        }
    }

    @Override
    public void delete(String file) throws IOException {
        new DirectoryEntries(directory).delete(file);
        // Close last: a reader may have just opened the file, and an open file keeps its disk
        // space.
        closeChannel(file);
    }

    @Override
    public void lock(String owner) throws IOException {
        String holder = DirectoryLocks.claim(directory, owner);
        if (holder != null) {
            throw new InUse(directory + " is in use by " + holder);
        }
        try {
            lock = acquireLock(owner);
        } finally {
            if (lock == null) {
                DirectoryLocks.release(directory);
            }
        }
    }

    private HeldLock acquireLock(String owner) throws IOException {
        Path file = directory.resolve(DirectoryLocks.FILE);
        UninterruptibleFile channel =
                UninterruptibleFile.open(
                        file,
                        Set.of(
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.CREATE),
                        attributes);
        HeldLock taken = null;
        try {
            if (!channel.tryLock(/* shared= */ false)) {
                throw new InUse(directory + " is in use by " + Files.readString(file).strip());
            }
            ByteBuffer text = ByteBuffer.wrap(owner.getBytes(StandardCharsets.UTF_8));
            channel.writeFully(0, text);
            channel.truncate(text.limit());
            taken = new HeldLock(channel, fileKey(file), text.flip());
            return taken;
        } catch (OverlappingFileLockException reading) {
            // DirectoryLocks does not list the shared lock of a ReadOnlyDisk.
            throw new InUse(directory + " is in use by this process");
        } finally {
            if (taken == null) {
                channel.close();
            }
        }
    }

    private static @Nullable Object fileKey(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    /**
     * Reads through the channel that holds the lock, as closing a second channel would release it.
     */
    @Override
    public void requireLock() throws IOException {
        HeldLock held = lock;
        if (held == null) {
            throw new InUse(directory + " is not locked");
        }
        ByteBuffer found = ByteBuffer.allocate(held.owner.limit() + 1);
        int count = held.channel.readFully(0, found);
        if (count != held.owner.limit() || !found.flip().equals(held.owner.slice())) {
            throw new InUse(directory + ": the lock file now names another owner");
        }
        if (!Objects.equals(fileKey(directory.resolve(DirectoryLocks.FILE)), held.fileKey)) {
            throw new InUse(directory + ": the lock file was replaced");
        }
    }

    @Override
    public void submit(Operation operation, Completion done) {
        IOException failure = null;
        try {
            if (operation instanceof Operation.Write write) {
                writeDurably(write);
            } else if (operation
                    instanceof Operation.Read(String file, long position, ByteBuffer target)) {
                read(file, position, target);
            }
        } catch (IOException thrown) {
            failure = DiskErrors.classify(thrown);
        }
        done.done(failure);
    }

    private void writeDurably(Operation.Write write) throws IOException {
        UninterruptibleFile channel = channel(write.file());
        for (int i = 0; i < write.pieces().size(); i++) {
            Piece piece = write.pieces().get(i);
            channel.writeFully(piece.position(), piece.bytes());
        }
        // The file was preallocated and its size fsynced, so fdatasync is enough.
        channel.force(false);
    }

    @Override
    public void close() throws IOException {
        for (UninterruptibleFile channel : channels.values()) {
            channel.close();
        }
        channels.clear();
        HeldLock held = lock;
        if (held != null) {
            lock = null;
            held.channel.close();
            DirectoryLocks.release(directory);
        }
    }

    private UninterruptibleFile channel(String file) throws IOException {
        UninterruptibleFile channel = channels.get(file);
        if (channel == null) {
            channel = UninterruptibleFile.open(directory.resolve(file), OPEN_EXISTING);
            UninterruptibleFile other = channels.putIfAbsent(file, channel);
            if (other != null) {
                channel.close();
                return other;
            }
        }
        return channel;
    }

    private void closeChannel(String file) throws IOException {
        UninterruptibleFile channel = channels.remove(file);
        if (channel != null) {
            channel.close();
        }
    }
}
