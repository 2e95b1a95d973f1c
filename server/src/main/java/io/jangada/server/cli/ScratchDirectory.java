package io.jangada.server.cli;

import io.jangada.node.storage.FileDisk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A tool's temporary files. They are deleted on close, and when a signal ends the tool. */
final class ScratchDirectory implements AutoCloseable {
    private final Path path;
    private final Thread hook = new Thread(this::delete, "jangada-cleanup");

    private ScratchDirectory(Path path) {
        this.path = path;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Creates one under a new name in {@code parent}. */
    static ScratchDirectory in(Path parent) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(parent, "jangada-"));
    }

    /** Creates one at {@code path}, in place of what a killed tool has left there. */
    static ScratchDirectory at(Path path) throws IOException {
        ScratchDirectory scratch = new ScratchDirectory(path);
        scratch.delete();
        FileDisk.create(path);
        return scratch;
    }

    Path resolve(String name) {
        return path.resolve(name);
    }

    /** Deletes a file or folder within it. */
    void delete(String name) {
        deleteTree(path.resolve(name));
    }

    private void delete() {
        deleteTree(path);
    }

    private static void deleteTree(Path top) {
        try (Stream<Path> files = Files.walk(top)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        } catch (IOException _) {
            // It does not exist.
        }
    }

    @Override
    public void close() {
        delete();
        Runtime.getRuntime().removeShutdownHook(hook);
    }
}
