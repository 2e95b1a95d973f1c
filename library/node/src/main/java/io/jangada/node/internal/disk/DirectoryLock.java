package io.jangada.node.internal.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.jangada.node.storage.Disk.InUse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The exclusive lock on a data directory, which is named by its real path. Thread-safe.
 *
 * @param fileKey identifies the lock file, so that a replacement is detected
 */
public record DirectoryLock(
        Path directory, UninterruptibleFile file, @Nullable Object fileKey, ByteBuffer owner) {
    public static final String FILE = "lock";

    /**
     * The directories that this process has locked, with their owners. The operating system
     * releases a process's lock as soon as it closes any descriptor of the file, so this process
     * must never open a lock file a second time.
     */
    private static final Map<Path, String> OWNERS = new ConcurrentHashMap<>();

    static DirectoryLock acquire(Path directory, String owner) throws IOException {
        refuseIfHeld(directory, OWNERS.putIfAbsent(directory, owner));
        UninterruptibleFile file = null;
        try {
            file =
                    UninterruptibleFile.openPrivate(
                            directory.resolve(FILE), Set.of(READ, WRITE, CREATE));
            lock(directory, file, /* shared= */ false);
            ByteBuffer text = ByteBuffer.wrap(owner.getBytes(StandardCharsets.UTF_8));
            file.writeFully(0, text);
            file.truncate(text.limit());
            return new DirectoryLock(directory, file, fileKeyIn(directory), text.flip());
        } catch (IOException | RuntimeException | Error failure) {
            release(directory, file);
            if (failure instanceof OverlappingFileLockException) {
                refuseIfHeld(directory, "this process"); // OWNERS does not list shared locks.
            }
            throw failure;
        }
    }

    /** A reader calls this before it opens the lock file. */
    public static void requireNoOwnerHere(Path directory) throws InUse {
        refuseIfHeld(directory, OWNERS.get(directory));
    }

    /** Locks the open lock file of {@code directory} until it is closed. */
    public static void lock(Path directory, UninterruptibleFile file, boolean shared)
            throws IOException {
        if (!file.tryLock(shared)) {
            refuseIfHeld(directory, Files.readString(directory.resolve(FILE)).strip());
        }
    }

    private static void refuseIfHeld(Path directory, @Nullable String holder) throws InUse {
        if (holder != null) {
            throw new InUse(directory + " is in use by " + holder);
        }
    }

    private static @Nullable Object fileKeyIn(Path directory) throws IOException {
        return Files.readAttributes(directory.resolve(FILE), BasicFileAttributes.class).fileKey();
    }

    /** Reads through the descriptor that holds the lock, as closing another would release it. */
    void requireHeld() throws IOException {
        ByteBuffer found = ByteBuffer.allocate(owner.limit() + 1);
        file.readFully(0, found);
        if (!found.flip().equals(owner.slice())) {
            throw new InUse(directory + ": the lock file now names another owner");
        }
        if (!Objects.equals(fileKeyIn(directory), fileKey)) {
            throw new InUse(directory + ": the lock file was replaced");
        }
    }

    void release() throws IOException {
        release(directory, file);
    }

    private static void release(Path directory, @Nullable UninterruptibleFile file)
            throws IOException {
        try {
            if (file != null) {
                file.close();
            }
        } finally {
            OWNERS.remove(directory);
        }
    }
}
