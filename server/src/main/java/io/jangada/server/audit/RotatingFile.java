package io.jangada.server.audit;

import io.jangada.server.config.AuditConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/**
 * The files of the audit log: {@code NAME}, then {@code NAME.1} and so on to the oldest. Only their
 * owner can read them. Logback's rolling appender is not used, because it neither reports a failed
 * write nor sets permissions.
 */
final class RotatingFile implements AuditOutput {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");

    private final AuditConfig config;
    private final Path path;

    /** Null after a failure or a rotation, until the next append. */
    private @Nullable FileChannel channel;

    private @Nullable Object fileKey;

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
        BasicFileAttributes found = attributes();
        if (channel != null && found != null && Objects.equals(found.fileKey(), fileKey)) {
            return channel;
        }
        release();
        if (found != null && !found.isRegularFile()) {
            throw new IOException("it is not a regular file");
        }
        FileChannel opened =
                FileChannel.open(
                        path,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                LinkOption.NOFOLLOW_LINKS),
                        PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        try {
            lock(opened);
            Files.setPosixFilePermissions(path, OWNER_ONLY);
            endTornLine(opened);
            fileKey = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        } catch (IOException failed) {
            opened.close();
            throw failed;
        }
        channel = opened;
        return opened;
    }

    private @Nullable BasicFileAttributes attributes() throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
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
