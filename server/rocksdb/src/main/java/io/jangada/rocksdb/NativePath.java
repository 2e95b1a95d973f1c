package io.jangada.rocksdb;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The name under which RocksDB finds a file, valid until {@link #close}. Its JNI layer encodes
 * paths as modified UTF-8, which differs from the file system's bytes above U+FFFF, and above ASCII
 * in a locale other than UTF-8. Such a path gets an ASCII alias for its parent directory.
 */
final class NativePath implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(NativePath.class.getName());
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final Path DESCRIPTOR_INFO = Path.of("/proc/self/fdinfo");
    private static final boolean UTF_8 = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));

    private final Path path;
    private final Closeable alias;

    private NativePath(Path path, Closeable alias) {
        this.path = path;
        this.alias = alias;
    }

    /** The last element of {@code file} must be ASCII, and need not exist. */
    static NativePath of(Path file) {
        if (file.toString().codePoints().allMatch(point -> point <= (UTF_8 ? 0xFFFF : 0x7F))) {
            return new NativePath(file, () -> {});
        }
        try {
            NativePath found = Files.isDirectory(DESCRIPTOR_INFO) ? byDescriptor(file) : null;
            return found == null ? byTemporaryLink(file) : found;
        } catch (IOException error) {
            throw RocksDbErrors.translate(file, error);
        }
    }

    /** Needs no writable directory, and leaves nothing behind after a crash. Linux only. */
    private static @Nullable NativePath byDescriptor(Path file) throws IOException {
        Path parent = parent(file);
        FileChannel directory = FileChannel.open(parent);
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(DESCRIPTORS)) {
            // Java hides the descriptor's number, and other threads open the directory too.
            int position = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
            directory.position(position);
            for (Path descriptor : descriptors) {
                if (isOpenAt(descriptor, parent, position)) {
                    return new NativePath(descriptor.resolve(file.getFileName()), directory);
                }
            }
        } catch (IOException unsupported) {
            LOG.log(Level.DEBUG, "cannot find the descriptor of " + parent, unsupported);
        }
        directory.close();
        return null;
    }

    private static boolean isOpenAt(Path descriptor, Path directory, int position) {
        try {
            return Files.isSameFile(descriptor, directory)
                    && Files.readAllLines(DESCRIPTOR_INFO.resolve(descriptor.getFileName()))
                            .contains("pos:\t" + position);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    static NativePath byTemporaryLink(Path file) throws IOException {
        Path folder = Files.createTempDirectory("jangada-store");
        Path link = Files.createSymbolicLink(folder.resolve("link"), parent(file));
        return new NativePath(
                link.resolve(file.getFileName()), () -> EngineFiles.deleteTree(folder));
    }

    /**
     * A temporary folder of links to the files of {@code directory}, except for one with new text.
     */
    static NativePath withReplacedFile(Path directory, String name, String text)
            throws IOException {
        Path folder = Files.createTempDirectory("jangada-store");
        NativePath view = new NativePath(folder, () -> EngineFiles.deleteTree(folder));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.toAbsolutePath())) {
            Files.writeString(folder.resolve(name), text);
            for (Path file : files) {
                if (!file.endsWith(name)) {
                    Files.createSymbolicLink(folder.resolve(file.getFileName()), file);
                }
            }
            return view;
        } catch (IOException failed) {
            view.close();
            throw failed;
        }
    }

    private static Path parent(Path file) {
        return file.toAbsolutePath().resolveSibling("");
    }

    /** The path to pass to RocksDB. */
    String text() {
        return path.toString();
    }

    @Override
    public void close() {
        try {
            alias.close();
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot release the alias " + path + ": " + failed);
        }
    }
}
