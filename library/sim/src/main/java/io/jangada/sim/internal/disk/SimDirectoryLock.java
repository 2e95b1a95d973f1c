package io.jangada.sim.internal.disk;

import io.jangada.node.storage.Disk;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The lock of a simulated directory: a file that names the owner, and the operating system's lock
 * on that file. The file is durable at once, because nothing depends on its content after a
 * restart.
 */
final class SimDirectoryLock {
    private static final String FILE = "lock";

    private @Nullable Inode held;
    private @Nullable String owner;

    void acquire(DirectoryEntries names, String owner) throws Disk.InUse {
        if (held != null) {
            throw inUse();
        }
        Inode inode = names.current.get(FILE);
        if (inode == null) {
            inode = new Inode();
            names.current.put(FILE, inode);
            names.durable.put(FILE, inode);
        }
        byte[] text = owner.getBytes(StandardCharsets.UTF_8);
        inode.resize(text.length);
        inode.write(0, ByteBuffer.wrap(text), true);
        inode.makeDurable();
        this.owner = owner;
        held = inode;
    }

    /**
     * Throws unless the lock is held, and the lock file is still the same file with the same owner.
     */
    void requireHeld(DirectoryEntries names) throws Disk.InUse {
        Inode inode = held;
        if (inode == null
                || inode != names.current.get(FILE)
                || !new String(inode.bytes(), StandardCharsets.UTF_8).equals(owner)) {
            throw inUse();
        }
    }

    void release() {
        held = null;
    }

    private static Disk.InUse inUse() {
        return new Disk.InUse("the directory is locked by another process");
    }
}
