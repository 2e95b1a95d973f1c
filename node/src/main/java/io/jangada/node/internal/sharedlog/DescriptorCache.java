package io.jangada.node.internal.sharedlog;

import io.jangada.node.internal.disk.UninterruptibleFile;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/** Keeps the most recently used files open. A file is never closed during a use. Thread-safe. */
final class DescriptorCache {
    private static final Set<StandardOpenOption> OPEN_EXISTING =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);

    private final int descriptorsMax;
    private final LinkedHashMap<Path, Handle> handles =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** An open file. The cache and each user hold one reference, which they give up by closing. */
    static final class Handle implements Closeable {
        final UninterruptibleFile file;
        private int references = 1;

        private Handle(UninterruptibleFile file) {
            this.file = file;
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

    DescriptorCache(int descriptorsMax) {
        this.descriptorsMax = descriptorsMax;
    }

    synchronized Handle acquire(Path path) throws IOException {
        Handle handle = handles.get(path);
        if (handle == null) {
            if (handles.size() == descriptorsMax) {
                handles.pollFirstEntry().getValue().close();
            }
            handle = new Handle(UninterruptibleFile.open(path, OPEN_EXISTING));
            handles.put(path, handle);
        }
        handle.retain();
        return handle;
    }

    /** Forgets the file {@code path}, or all files of that directory. */
    void evict(Path path) throws IOException {
        List<Handle> evicted = new ArrayList<>();
        synchronized (this) {
            handles.entrySet()
                    .removeIf(entry ->
                            entry.getKey().startsWith(path) && evicted.add(entry.getValue()));
        }
        // Closing a deleted file frees its blocks, for which other groups should not wait.
        for (Handle handle : evicted) {
            handle.close();
        }
    }
}
