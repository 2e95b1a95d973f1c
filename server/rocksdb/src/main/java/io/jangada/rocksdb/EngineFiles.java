package io.jangada.rocksdb;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The layout of an engine directory. An engine that must not be used after a restart has a marker
 * file beside it, and the active engine is the newest one without. Losing a file therefore never
 * makes the active engine look like one to delete. Not thread-safe.
 */
final class EngineFiles {

    private static final String INACTIVE_SUFFIX = ".inactive";
    private static final String SET_ASIDE = "corrupt";
    private static final Pattern ENGINE = Pattern.compile("engine-[0-9]{1,18}");
    private static final Pattern NUMBERED =
            Pattern.compile("(?:engine|checkpoint)-([0-9]{1,18})(?:\\.inactive|\\.tmp)?");

    private final Path root;
    private long lastNumber;

    EngineFiles(Path root) {
        this.root = root;
    }

    @Nullable Path findActive() throws IOException {
        return engines().stream()
                .filter(engine -> !Files.exists(marker(engine)))
                .max(Comparator.comparingLong(EngineFiles::number))
                .orElse(null);
    }

    private List<Path> engines() throws IOException {
        return numbered().stream().filter(path -> ENGINE.matcher(name(path)).matches()).toList();
    }

    private List<Path> numbered() throws IOException {
        if (Files.notExists(root)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(root)) {
            return entries.filter(path -> number(path) >= 0).sorted().toList();
        }
    }

    static long number(Path path) {
        Matcher matcher = NUMBERED.matcher(name(path));
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : -1;
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    private static Path marker(Path engine) {
        return engine.resolveSibling(name(engine) + INACTIVE_SUFFIX);
    }

    /** Deletes all checkpoints, and all engines but {@code active}. */
    void deleteLeftovers(@Nullable Path active) throws IOException {
        if (Files.exists(root)) {
            fsync(root); // an activation may not have been durable when the process died
        }
        for (Path engine : engines()) {
            if (!engine.equals(active)) {
                deleteEngine(engine);
            }
        }
        for (Path other : numbered()) {
            if (!other.equals(active)) {
                deleteTree(other);
            }
        }
    }

    /** Creates the empty directory of an inactive engine. */
    Path createEngine() throws IOException {
        if (Files.notExists(root)) {
            Files.createDirectories(root, ownerOnly());
        }
        Path parent = root.toAbsolutePath().getParent();
        if (parent != null) {
            fsync(parent);
        }
        Path engine = next("engine-");
        deactivate(engine);
        return Files.createDirectory(engine, ownerOnly());
    }

    /** RocksDB's files are readable by everyone, so their directories must keep others out. */
    private FileAttribute<?>[] ownerOnly() throws IOException {
        return permissions(root, "rwx------");
    }

    /** Opens a file in {@code root} for writing. If it is new, only its owner may use it. */
    static FileChannel openOwnerOnly(Path root, String name, OpenOption mode) throws IOException {
        Set<OpenOption> options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, mode);
        return FileChannel.open(root.resolve(name), options, permissions(root, "rw-------"));
    }

    /** Appends up to {@code size}. Zeros would take no space on a file system that compresses. */
    static void fillWithNoise(FileChannel file, long size) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
        for (long missing = size - file.size(); missing > 0; ) {
            ThreadLocalRandom.current().nextBytes(buffer.array());
            missing -= file.write(buffer.clear().limit((int) Math.min(buffer.capacity(), missing)));
        }
    }

    private static FileAttribute<?>[] permissions(Path root, String mode) throws IOException {
        Path existing = root.toAbsolutePath();
        while (Files.notExists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.getFileStore(existing).supportsFileAttributeView("posix")) {
            return new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))
        };
    }

    /**
     * Gives {@code target} an engine with the active one's tables and copies of its other files.
     */
    void linkActive(Path target) throws IOException {
        Path active = findActive();
        if (active == null) {
            return;
        }
        Path engine = Files.createDirectories(target.resolve(name(active)), ownerOnly());
        try (Stream<Path> entries = Files.list(active)) {
            for (Path file : entries.filter(Files::isRegularFile).toList()) {
                if (name(file).endsWith(".sst") || name(file).endsWith(".blob")) {
                    link(engine.resolve(name(file)), file);
                } else {
                    // Not Files.copy of paths, which would keep a file read-only.
                    try (InputStream contents = Files.newInputStream(file)) {
                        Files.copy(contents, engine.resolve(name(file)));
                    }
                }
            }
        }
    }

    private static void link(Path link, Path existing) throws IOException {
        try {
            Files.createLink(link, existing);
        } catch (IOException otherDiskOrOwner) {
            Files.createSymbolicLink(link, existing.toAbsolutePath());
        }
    }

    /** Returns an unused path for a checkpoint. */
    Path nextCheckpoint() throws IOException {
        return next("checkpoint-");
    }

    private Path next(String prefix) throws IOException {
        for (Path existing : numbered()) {
            lastNumber = Math.max(lastNumber, number(existing));
        }
        return root.resolve(prefix + ++lastNumber);
    }

    void activate(Path engine) throws IOException {
        fsync(engine);
        fsync(root);
        Files.deleteIfExists(marker(engine));
        fsync(root);
    }

    private void deactivate(Path engine) throws IOException {
        if (Files.notExists(marker(engine))) {
            Files.createFile(marker(engine), permissions(root, "rw-------"));
        }
        fsync(root);
    }

    void deleteEngine(Path engine) throws IOException {
        deactivate(engine);
        deleteTree(engine);
        fsync(root);
        Files.delete(marker(engine));
    }

    /** Moves the active engine, if there is one, and returns its new place. */
    Path setAside() throws IOException {
        Path target = root.resolve(SET_ASIDE);
        Path active = findActive();
        if (active != null) {
            for (Path engine : engines()) {
                if (!engine.equals(active)) {
                    deactivate(engine); // or a replaced engine would become the active one again
                }
            }
            deleteTree(target);
            Files.move(active, target, StandardCopyOption.ATOMIC_MOVE);
            fsync(root);
        }
        return target;
    }

    /** Returns whether an engine had been set aside. */
    boolean deleteSetAside() throws IOException {
        Path target = root.resolve(SET_ASIDE);
        boolean exists = Files.exists(target);
        deleteTree(target);
        return exists;
    }

    static void deleteTree(Path top) throws IOException {
        if (Files.exists(top)) {
            try (Stream<Path> tree = Files.walk(top)) {
                for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    private static void fsync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
