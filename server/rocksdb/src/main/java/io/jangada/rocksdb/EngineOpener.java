package io.jangada.rocksdb;

import io.jangada.kv.engine.EngineException;
import io.jangada.rocksdb.NativeDatabase.Mode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Opens the active engine for writing, also if some of its table files are damaged or missing. */
final class EngineOpener {
    private EngineOpener() {}

    /** Adds what it finds to {@code damage}. A damaged engine starts with its compactions off. */
    static NativeDatabase open(Path directory, RocksDbOptions options, DamageRecord damage) {
        DerivedFiles.repair(directory);
        try {
            return NativeDatabase.open(
                    directory,
                    options,
                    damage.first() == null ? Mode.READ_WRITE : Mode.WITHOUT_COMPACTIONS);
        } catch (EngineException refused) {
            String message = String.valueOf(refused.getMessage());
            if (!refused.isCorruption()
                    || !DamageRecord.namesTableFile(message)
                    || !hasCurrentManifest(directory, options)) {
                throw refused;
            }
            if (damage.put(message)) {
                damage.save();
            }
            return NativeDatabase.open(directory, options, Mode.UNCHECKED);
        }
    }

    /**
     * A truncated manifest also names files that are missing. Opening it for writing would delete
     * the newer files that have replaced them.
     */
    private static boolean hasCurrentManifest(Path directory, RocksDbOptions options) {
        try (NativeDatabase database =
                        NativeDatabase.open(directory, options, Mode.UNCHECKED_READ_ONLY);
                Stream<Path> files = Files.list(directory)) {
            Set<Path> named = Set.copyOf(database.tableFiles());
            Set<Path> present =
                    files.filter(file -> file.toString().endsWith(".sst"))
                            .collect(Collectors.toSet());
            return present.containsAll(named) || named.containsAll(present);
        } catch (IOException | EngineException unreadable) {
            return false;
        }
    }
}
