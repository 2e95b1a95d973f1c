package io.jangada.server.audit;

import io.jangada.server.config.AuditConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/**
 * The files of the audit log: {@code NAME}, then {@code NAME.1} and so on to the oldest. Only its
 * owner can read the first file, and each later one gets the mode and group of the one before.
 * Logback's rolling appender is not used, because it neither reports a failed write nor sets
 * permissions.
 */
final class RotatingFile implements AuditOutput {
    private static final System.Logger LOG = System.getLogger(RotatingFile.class.getName());
    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");

    private final AuditConfig config;
    private final Path path;

    /** Null after a failure or a rotation, until the next append. */
    private @Nullable FileChannel channel;

    private @Nullable Object fileKey;

    /** The attributes of the last file that was at the path. */
    private @Nullable PosixFileAttributes lastSeen;

    private RotatingFile(AuditConfig config) {
        this.config = config;
        this.path = config.path();
    }

    /** Opens or creates the current file. Its directory must exist and be writable. */
    static RotatingFile open(AuditConfig config) throws IOException {
        RotatingFile file = new RotatingFile(config);
        Path directory = config.path().toAbsolutePath().getParent();
        if (directory != null && Files.isDirectory(directory) && !Files.isWritable(directory)) {
            throw new IOException("its directory is not writable, so it cannot be rotated");
        }
        file.current();
        return file;
    }

    @Override
    public void append(byte[] lines) throws IOException {
        FileChannel file = current();
        if (file.size() > 0 && file.size() + lines.length > config.fileBytesMax()) {
            rotate();
            file = current();
        }
        long size = file.size();
        try {
            write(file, lines, size);
        } catch (IOException failed) {
            file.truncate(size); // A full disk takes a part of a line.
            throw failed;
        }
    }

    private static void write(FileChannel file, byte[] bytes, long position) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        while (rest.hasRemaining()) {
            file.write(rest, position + rest.position());
        }
    }

    /**
     * Returns the file at the path, which is a new one if another program has moved or deleted it.
     */
    private FileChannel current() throws IOException {
        PosixFileAttributes found = attributes(path);
        if (found != null && found.isRegularFile()) {
            lastSeen = found;
        }
        if (channel != null && found != null && Objects.equals(found.fileKey(), fileKey)) {
            return channel;
        }
        release();
        if (found == null) {
            create();
        } else if (!found.isRegularFile()) {
            throw new IOException("it is not a regular file");
        }
        FileChannel opened =
                FileChannel.open(
                        path,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS);
        try {
            lock(opened);
            endTornLine(opened);
            fileKey = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException failed) {
            opened.close();
            throw failed;
        }
        channel = opened;
        return opened;
    }

    private void create() throws IOException {
        // The member may have stopped in the middle of a rotation.
        PosixFileAttributes previous = lastSeen != null ? lastSeen : attributes(numbered(1));
        try {
            Files.createFile(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        } catch (FileAlreadyExistsException _) {
            return; // Another program, such as logrotate, has just created it.
        }
        if (previous != null && previous.isRegularFile()) {
            copyAccess(previous);
        }
    }

    /** Sets the group first, so that the mode never admits another group. */
    private void copyAccess(PosixFileAttributes previous) {
        PosixFileAttributeView file =
                Files.getFileAttributeView(
                        path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        Set<PosixFilePermission> mode = EnumSet.copyOf(OWNER_ONLY);
        mode.addAll(previous.permissions());
        try {
            file.setGroup(previous.group());
            file.setPermissions(mode);
        } catch (IOException refused) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot give the new audit log the group %s and the mode %s: %s; add the member's user to that group"
                            .formatted(
                                    previous.group(),
                                    PosixFilePermissions.toString(mode),
                                    refused.getMessage()));
        }
    }

    private static @Nullable PosixFileAttributes attributes(Path file) throws IOException {
        try {
            return Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    private static void lock(FileChannel file) throws IOException {
        boolean locked;
        try {
            locked = file.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            locked = false;
        }
        if (!locked) {
            throw new IOException("it is in use; each member needs a file of its own");
        }
    }

    /** A crash may leave half a line, which must not swallow the next one. */
    private static void endTornLine(FileChannel file) throws IOException {
        long size = file.size();
        ByteBuffer last = ByteBuffer.allocate(1);
        if (size > 0 && file.read(last, size - 1) == 1 && last.get(0) != '\n') {
            write(file, new byte[] {'\n'}, size);
        }
    }

    /**
     * Shifts the files up to the first free number, so that repeating a failed rotation deletes no
     * more.
     */
    private void rotate() throws IOException {
        int free = 1;
        while (free < config.filesMax() - 1 && Files.exists(numbered(free))) {
            free++;
        }
        for (int number = free; number > 0; number--) {
            Files.move(numbered(number - 1), numbered(number), StandardCopyOption.ATOMIC_MOVE);
        }
        release();
    }

    private Path numbered(int number) {
        return number == 0 ? path : path.resolveSibling(path.getFileName() + "." + number);
    }

    private void release() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            if (channel != null) {
                channel.force(false);
            }
        } finally {
            release();
        }
    }
}
