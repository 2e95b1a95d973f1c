package io.jangada.node.internal.sharedlog;

import io.jangada.node.storage.Disk;
import io.jangada.raft.internal.check.Check;

import java.io.IOException;
import java.nio.file.Path;

/** Opens the real directories of a host's replicas, which share a limit on file descriptors. */
public final class GroupFiles {
    /** The usual limit. Each thread that is in a file operation may hold one descriptor more. */
    public static final int DESCRIPTORS_MAX = 256;

    private final DescriptorCache descriptors;

    public GroupFiles(int descriptorsMax) {
        Check.that(descriptorsMax > 0, "descriptorsMax must be positive, was " + descriptorsMax);
        descriptors = new DescriptorCache(descriptorsMax);
    }

    /**
     * Opens {@code directory}, and creates it durably if it is missing. Its files are sparse. It
     * neither locks nor measures the free space, which {@link SharedLog} does for all replicas.
     */
    public Disk open(Path directory) throws IOException {
        return new SparseDirectory(directory.toAbsolutePath().normalize(), descriptors);
    }
}
