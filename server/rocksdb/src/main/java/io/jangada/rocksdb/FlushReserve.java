package io.jangada.rocksdb;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Files that hold disk space for a flush, so that another program cannot take it. They are many and
 * small, because a copy-on-write file system frees no part of an extent. They need no fsync, since
 * a file that a crash has cut short is written again. Thread-safe.
 */
final class FlushReserve {
    private static final System.Logger LOG = System.getLogger(FlushReserve.class.getName());

    static final String PREFIX = "reserve-";
    static final int FILE_BYTES = 4 << 20;

    private final Path root;

    /** The number of complete files, or -1 until they are counted. */
    private int files = -1;

    FlushReserve(Path root) {
        this.root = root;
    }

    synchronized long bytes() {
        if (files < 0) {
            files = 0;
            while (file(files).toFile().length() == FILE_BYTES) {
                files++;
            }
        }
        return (long) files * FILE_BYTES;
    }

    /** Adds one file, and returns whether that succeeded. */
    synchronized boolean grow() {
        String name = PREFIX + bytes() / FILE_BYTES;
        Path file = root.resolve(name);
        try (FileChannel channel =
                EngineFiles.openOwnerOnly(root, name, StandardOpenOption.APPEND)) {
            EngineFiles.fillWithNoise(channel, FILE_BYTES);
        } catch (IOException error) {
            LOG.log(System.Logger.Level.DEBUG, "cannot write " + file, error);
            delete(file);
            return false;
        }
        files++;
        return true;
    }

    /** Deletes files of at least {@code bytes} in total, or all of them. */
    synchronized void release(long bytes) {
        long kept = Math.max(0, bytes() - bytes);
        while (bytes() > kept && delete(file(files - 1))) {
            files--;
        }
    }

    private static boolean delete(Path file) {
        try {
            Files.deleteIfExists(file);
            return true;
        } catch (IOException error) {
            LOG.log(System.Logger.Level.DEBUG, "cannot delete " + file, error);
            return false;
        }
    }

    private Path file(int number) {
        return root.resolve(PREFIX + number);
    }
}
