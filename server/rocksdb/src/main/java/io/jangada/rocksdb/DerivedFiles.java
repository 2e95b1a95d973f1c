package io.jangada.rocksdb;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Repairs the files that RocksDB needs in order to open, although they hold no data. */
final class DerivedFiles {
    private static final System.Logger LOG = System.getLogger(DerivedFiles.class.getName());
    private static final int BYTES_MAX = 4096;

    private DerivedFiles() {}

    /** The engine must be closed. Opening it reports whatever this could not repair. */
    static void repair(Path engine) {
        try {
            repairCurrent(engine);
            Path identity = engine.resolve("IDENTITY");
            if (read(identity).isEmpty() && Files.deleteIfExists(identity)) {
                LOG.log(Level.WARNING, identity + " was unreadable, and is written again");
            }
        } catch (IOException failed) {
            LOG.log(Level.WARNING, "cannot check the small files of " + engine + ": " + failed);
        }
    }

    /**
     * Returns the right text of a damaged CURRENT, which names the manifest. A crash can leave two
     * manifests, and then only CURRENT can choose.
     */
    static Optional<String> correctedCurrent(Path engine) throws IOException {
        List<String> manifests;
        try (Stream<Path> files = Files.list(engine)) {
            manifests =
                    files.map(file -> String.valueOf(file.getFileName()))
                            .filter(name -> name.matches("MANIFEST-[0-9]+"))
                            .toList();
        }
        if (manifests.size() != 1) {
            return Optional.empty();
        }
        Optional<String> text = Optional.of(manifests.getFirst() + "\n");
        return read(engine.resolve("CURRENT")).equals(text) ? Optional.empty() : text;
    }

    /** Shows a reader the engine as {@link #repair} would leave it, and changes nothing in it. */
    static NativePath repairedView(Path engine) {
        try {
            String text = correctedCurrent(engine).orElse(null);
            return text == null
                    ? NativePath.of(engine)
                    : NativePath.withReplacedFile(engine, "CURRENT", text);
        } catch (IOException error) {
            throw RocksDbErrors.translate(engine, error);
        }
    }

    private static void repairCurrent(Path engine) throws IOException {
        Path current = engine.resolve("CURRENT");
        String text = correctedCurrent(engine).orElse(null);
        if (text != null) {
            Path fresh = engine.resolve("CURRENT.tmp");
            Files.writeString(
                    fresh,
                    text,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC);
            Files.move(fresh, current, StandardCopyOption.ATOMIC_MOVE);
            LOG.log(Level.WARNING, current + " was damaged or missing, and was written again");
        }
    }

    private static Optional<String> read(Path file) {
        try (var bytes = Files.newInputStream(file)) {
            return Optional.of(new String(bytes.readNBytes(BYTES_MAX), StandardCharsets.US_ASCII));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
