package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.storage.DurableText;
import io.jangada.node.storage.FileDisk;
import io.jangada.server.config.StartupException;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/**
 * The link from {@code store}, where every release opens the store, to {@code member/store}. The
 * store stays outside {@code member/} if the operator has put it on another disk, or if the file
 * system has no symbolic links.
 */
final class StoreLink {
    private static final System.Logger LOG = System.getLogger(StoreLink.class.getName());
    private static final Path TARGET = Path.of(DataDirectory.MEMBER, ServerDirectory.STORE);

    private final Path directory;
    private final Path outer;
    private final Path inner;

    StoreLink(Path dataDir) {
        this.directory = dataDir;
        this.outer = dataDir.resolve(ServerDirectory.STORE);
        this.inner = dataDir.resolve(TARGET);
    }

    /** Whether {@code store} is the link, which may dangle. */
    boolean exists() throws IOException {
        return Files.isSymbolicLink(outer) && Files.readSymbolicLink(outer).equals(TARGET);
    }

    /** Whether {@code store} is a directory that can be renamed: no link and no mount point. */
    boolean isPlainDirectory() throws IOException {
        return Files.isDirectory(outer, LinkOption.NOFOLLOW_LINKS) && isOnDiskOf(directory);
    }

    private boolean isOnDiskOf(Path other) throws IOException {
        return Files.getFileStore(outer).equals(Files.getFileStore(other));
    }

    /** Whether {@code member/store} holds anything. */
    boolean hasInnerStore() throws IOException {
        if (!Files.isDirectory(inner)) {
            return false;
        }
        try (Stream<Path> files = Files.list(inner)) {
            return files.findAny().isPresent();
        }
    }

    /** Whether {@code store} is a directory that a rename can move into {@code member/}. */
    boolean canMoveIn() throws IOException {
        return isPlainDirectory() && isOnDiskOf(directory.resolve(DataDirectory.MEMBER));
    }

    /** Moves the directory {@code store} into {@code member/}, and leaves the link. */
    void moveIn() throws IOException, StartupException {
        try {
            move(outer, inner);
        } catch (FileSystemException refused) {
            LOG.log(Level.WARNING, "the store stays in " + outer + ": " + refused.getMessage());
        }
        create(false);
    }

    /**
     * Makes {@code store} lead to the member's store.
     *
     * @param needed whether the member may create a store if it has none
     */
    void create(boolean needed) throws IOException, StartupException {
        if (Files.isRegularFile(outer) && TARGET.toString().equals(MirroredText.tryRead(outer))) {
            Files.delete(outer); // Some archivers unpack a link as a file that holds its target.
        }
        boolean linked = exists();
        if (!linked && Files.exists(outer, LinkOption.NOFOLLOW_LINKS)) {
            if (hasInnerStore() && !Files.isSameFile(outer, inner)) {
                throw new StartupException(
                        "%s is a link or a mount point, but this member's store is %s; empty the first and move the contents of the second there"
                                .formatted(outer, inner));
            }
            return;
        }
        if ((linked || needed) && !Files.isDirectory(inner)) {
            FileDisk.create(inner.toAbsolutePath());
        }
        if (!linked && Files.isDirectory(inner)) {
            try {
                Files.createSymbolicLink(outer, TARGET);
            } catch (FileSystemException | UnsupportedOperationException refused) {
                LOG.log(Level.WARNING, "the store stays in " + outer + ": " + refused.getMessage());
                move(inner, outer);
            }
            DurableText.force(directory);
        }
    }

    private void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableText.force(directory.resolve(DataDirectory.MEMBER));
        DurableText.force(directory);
    }
}
