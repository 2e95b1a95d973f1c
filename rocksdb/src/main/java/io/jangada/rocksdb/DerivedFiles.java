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

    /** CURRENT names the manifest. A crash can leave two, and then only CURRENT can choose. */
    private static void repairCurrent(Path engine) throws IOException {
        List<String> manifests;
        try (Stream<Path> files = Files.list(engine)) {
            manifests =
                    files.map(file -> String.valueOf(file.getFileName()))
                            .filter(name -> name.matches("MANIFEST-[0-9]+"))
                            .toList();
        }
        if (manifests.size() != 1) {
            return;
        }
        Path current = engine.resolve("CURRENT");
        String text = manifests.getFirst() + "\n";
        if (!read(current).equals(Optional.of(text))) {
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
