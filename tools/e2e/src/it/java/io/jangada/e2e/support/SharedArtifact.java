package io.jangada.e2e.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A file or directory that is expensive to build, and that all test JVMs of a clone share. */
final class SharedArtifact {
    private SharedArtifact() {}

    interface Builder {
        /** Returns the artifact, which it has built inside the empty directory {@code work}. */
        Path build(Path work) throws IOException;
    }

    /**
     * Builds the artifact unless it exists, while other JVMs wait. It appears in one rename, so an
     * interrupted build is never taken for a finished one.
     */
    static synchronized Path buildOnce(Path artifact, Builder builder) {
        try {
            Path parent = Files.createDirectories(artifact.resolveSibling(""));
            try (FileChannel lock =
                            FileChannel.open(
                                    Path.of(artifact + ".lock"),
                                    StandardOpenOption.CREATE,
                                    StandardOpenOption.WRITE);
                    FileLock _ = lock.lock()) {
                if (!Files.exists(artifact)) {
                    Path work = Files.createTempDirectory(parent, "building");
                    Files.move(builder.build(work), artifact, StandardCopyOption.ATOMIC_MOVE);
                    DiskTempDirFactory.delete(work);
                }
            }
            return artifact;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
