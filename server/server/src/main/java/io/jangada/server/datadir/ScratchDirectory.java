package io.jangada.server.datadir;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import io.jangada.node.storage.FileDisk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A tool's temporary files. They are deleted on close, and when a signal ends the tool. */
public final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread hook = new Thread(this::delete, "jangada-cleanup");

    private ScratchDirectory(Path path) {
        this.path = path;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Creates one under a new name in {@code parent}. */
    public static ScratchDirectory in(Path parent) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(parent, "jangada-"));
    }

    /** Creates one at {@code path}, in place of what a killed tool has left there. */
    public static ScratchDirectory at(Path path) throws IOException {
        ScratchDirectory scratch = new ScratchDirectory(path);
        scratch.delete();
        FileDisk.create(path);
        return scratch;
    }

    public Path resolve(String name) {
        return path.resolve(name);
    }

    /** Deletes a file or folder within it. */
    public void delete(String name) {
        deleteTree(path.resolve(name));
    }

    private void delete() {
        deleteTree(path);
    }

    private static void deleteTree(Path top) {
        try {
            MoreFiles.deleteRecursively(top, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException _) {
            // It does not exist, or a file remains. Neither changes the tool's result.
        }
    }

    @Override
    public void close() {
        delete();
        Runtime.getRuntime().removeShutdownHook(hook);
    }
}
