package io.jangada.node.internal.disk;

import io.jangada.node.storage.Disk;

import java.io.IOException;

/**
 * Makes the changes of a directory durable (R10), also after an fsync of it has failed (R15).
 *
 * <p>A failed fsync may drop any pending change, and a later one then succeeds without it. So a
 * caller repeats the change, never the fsync alone. A change and its fsync hold the disk's monitor,
 * or another thread's fsync could take the error that belongs to the change.
 */
public final class DirectoryChanges {
    private DirectoryChanges() {}

    /** Durably renames a new file, or else leaves no file of that name. */
    public static void publish(Disk disk, String temporary, String file) throws IOException {
        synchronized (disk) {
            disk.rename(temporary, file);
            try {
                disk.forceDirectory();
            } catch (IOException failure) {
                // A later fsync may succeed without the name, so the next start must not find it.
                try {
                    disk.delete(file);
                } catch (IOException second) {
                    failure.addSuppressed(second);
                }
                throw failure;
            }
        }
    }

    /** Durably renames a file over any other. After a failure, a crash may leave either. */
    public static void replace(Disk disk, String temporary, String file) throws IOException {
        synchronized (disk) {
            disk.rename(temporary, file);
            disk.forceDirectory();
        }
    }

    /** Durably deletes a file. After a failure, a crash may bring it back. */
    public static void delete(Disk disk, String file) throws IOException {
        synchronized (disk) {
            disk.delete(file);
            disk.forceDirectory();
        }
    }

    /** Fsyncs the changes of an earlier process. */
    public static void sync(Disk disk) throws IOException {
        synchronized (disk) {
            disk.forceDirectory();
        }
    }

    /** Fsyncs changes whose loss recovery tolerates, so a full disk is no failure. */
    public static void syncIfRoom(Disk disk) throws IOException {
        synchronized (disk) {
            try {
                disk.forceDirectory();
            } catch (Disk.NoSpace ignored) {
                // A crash may undo the changes.
            }
        }
    }
}
