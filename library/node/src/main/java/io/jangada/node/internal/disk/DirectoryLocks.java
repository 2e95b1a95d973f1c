package io.jangada.node.internal.disk;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The data directories that this process has locked, by their real paths. Thread-safe. */
public final class DirectoryLocks {
    /** The name of the lock file in a data directory. */
    public static final String FILE = "lock";

    /**
     * The directories that this process has locked, with their owners. The operating system
     * releases a process's lock as soon as it closes any descriptor of the file, so this process
     * must never open a lock file a second time. Shared by all threads.
     */
    private static final Map<Path, String> OWNERS = new ConcurrentHashMap<>();

    private DirectoryLocks() {}

    /** Returns the owner of the lock on {@code directory}, or null. */
    public static @Nullable String ownerOf(Path directory) {
        return OWNERS.get(directory);
    }

    /**
     * Records {@code owner} and returns null, unless there is an owner already, which it returns.
     */
    public static @Nullable String claim(Path directory, String owner) {
        return OWNERS.putIfAbsent(directory, owner);
    }

    public static void release(Path directory) {
        OWNERS.remove(directory);
    }
}
