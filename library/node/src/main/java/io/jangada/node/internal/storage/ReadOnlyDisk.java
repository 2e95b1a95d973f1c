package io.jangada.node.internal.storage;

import io.jangada.node.internal.disk.DirectoryEntries;
import io.jangada.node.internal.disk.DirectoryLocks;
import io.jangada.node.internal.disk.UninterruptibleFile;
import io.jangada.node.storage.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * A read-only {@link Disk} for inspecting a directory; every write throws {@link IOException}. It
 * takes a shared lock without changing the lock file, which admits other readers and keeps a member
 * from starting. Not thread-safe.
 */
public final class ReadOnlyDisk implements Disk {
    private static final String READ_ONLY_MESSAGE = "the directory is open read-only";

    private final Path directory;
    private final ObjIntConsumer<String> watcher;
    private final Map<String, UninterruptibleFile> channels = new TreeMap<>();

    private ReadOnlyDisk(Path directory, ObjIntConsumer<String> watcher) {
        this.directory = directory;
        this.watcher = watcher;
    }

    /**
     * Opens an existing directory.
     *
     * @param watcher called after each read with the file name and the number of bytes read
     */
    public static Disk open(Path directory, ObjIntConsumer<String> watcher) throws IOException {
        return new ReadOnlyDisk(directory.toRealPath(), watcher);
    }

    @Override
    public List<String> list() throws IOException {
        return new DirectoryEntries(directory).list();
    }

    @Override
    public long size(String file) throws IOException {
        return channel(file).size();
    }

    @Override
    public int read(String file, long position, ByteBuffer target) throws IOException {
        int total = channel(file).readFully(position, target);
        watcher.accept(file, total);
        return total;
    }

    /**
     * Takes a shared lock. If there is no lock file, no member has ever started here, and none is
     * created.
     */
    @Override
    public void lock(String owner) throws IOException {
        // Check this process first: opening and closing the file would release its lock.
        String holder = DirectoryLocks.ownerOf(directory);
        if (holder != null) {
            throw new InUse(directory + " is in use by " + holder);
        }
        Path file = directory.resolve(DirectoryLocks.FILE);
        if (Files.exists(file)) {
            if (!channel(DirectoryLocks.FILE).tryLock(/* shared= */ true)) {
                throw new InUse(directory + " is in use by " + Files.readString(file).strip());
            }
        }
    }

    @Override
    public void requireLock() {
        // The lock is held until close(), and nothing is written.
    }

    @Override
    public void close() throws IOException {
        for (UninterruptibleFile channel : channels.values()) {
            channel.close();
        }
        channels.clear();
    }

    private UninterruptibleFile channel(String file) throws IOException {
        UninterruptibleFile channel = channels.get(file);
        if (channel == null) {
            channel = UninterruptibleFile.openToRead(directory.resolve(file));
            channels.put(file, channel);
        }
        return channel;
    }

    @Override
    public void create(String file, long bytes) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void write(String file, long position, ByteBuffer bytes) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void force(String file) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void forceDirectory() throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void truncate(String file, long bytes) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void delete(String file) throws IOException {
        throw new IOException(READ_ONLY_MESSAGE);
    }

    @Override
    public void submit(Operation operation, Completion done) {
        done.done(new IOException(READ_ONLY_MESSAGE));
    }
}
