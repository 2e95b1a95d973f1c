package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.DirectoryDisk;
import io.jangada.node.internal.disk.UninterruptibleFile;
import io.jangada.node.storage.Disk;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Opens the real directories of a host's replicas, and keeps their most recently used files open. A
 * file is never closed during a use. Thread-safe.
 */
public final class GroupFiles {
    /** The usual limit. Each thread that is in a file operation may hold one descriptor more. */
    public static final int DESCRIPTORS_MAX = 256;

    private static final Set<StandardOpenOption> OPEN_EXISTING =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);

    private final int descriptorsMax;
    private final LinkedHashMap<Path, Handle> handles =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** The keys of {@link #handles} by their directory, so that no group scans those of all. */
    private final Map<Path, Set<Path>> byDirectory = new HashMap<>();

    /** An open file. The cache and each user hold one reference, which they give up by closing. */
    static final class Handle extends DirectoryDisk.Handle {
        private int references = 1;

        private Handle(UninterruptibleFile file) {
            super(file);
        }

        private synchronized void retain() {
            references++;
        }

        @Override
        public synchronized void close() throws IOException {
            if (--references == 0) {
                file.close();
            }
        }
    }

    public GroupFiles(int descriptorsMax) {
        Check.that(descriptorsMax > 0, "descriptorsMax must be positive, was " + descriptorsMax);
        this.descriptorsMax = descriptorsMax;
    }

    /**
     * Opens {@code directory}, and creates it durably if it is missing. Its files are sparse. It
     * neither locks nor measures the free space, which {@link SharedLog} does for all replicas.
     */
    public Disk open(Path directory) throws IOException {
        return new SparseDirectory(directory.toAbsolutePath().normalize(), this);
    }

    synchronized Handle acquire(Path path) throws IOException {
        Handle handle = handles.get(path);
        if (handle == null) {
            if (handles.size() == descriptorsMax) {
                close(remove(handles.firstEntry().getKey()));
            }
            handle = new Handle(UninterruptibleFile.open(path, OPEN_EXISTING));
            handles.put(path, handle);
            byDirectory.computeIfAbsent(path.getParent(), ignored -> new HashSet<>()).add(path);
        }
        handle.retain();
        return handle;
    }

    /** Forgets the file {@code path}, or all files of that directory. */
    void evict(Path path) throws IOException {
        List<@Nullable Handle> evicted = new ArrayList<>();
        synchronized (this) {
            for (Path file : List.copyOf(byDirectory.getOrDefault(path, Set.of(path)))) {
                evicted.add(remove(file));
            }
        }
        // Closing a deleted file frees its blocks, for which other groups should not wait.
        for (Handle handle : evicted) {
            close(handle);
        }
    }

    private @Nullable Handle remove(Path file) {
        byDirectory.computeIfPresent(
                file.getParent(),
                (ignored, files) -> files.remove(file) && files.isEmpty() ? null : files);
        return handles.remove(file);
    }

    private static void close(@Nullable Handle handle) throws IOException {
        if (handle != null) {
            handle.close();
        }
    }
}
