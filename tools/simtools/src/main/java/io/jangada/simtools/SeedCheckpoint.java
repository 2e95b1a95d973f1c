package io.jangada.simtools;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;

import io.jangada.sim.world.Distinct;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The checkpoint file of a run of many seeds, from which {@code --resume} continues an interrupted
 * run. The statistics include all seeds before {@code next} and no others.
 */
record SeedCheckpoint(Path file, String code, String options) {
    /**
     * The content of the checkpoint file.
     *
     * @param code checksum of the classes that ran; different code may behave differently on the
     *     same seeds
     * @param options the options that determine what a seed does and how many seeds run
     * @param nanos wall-clock time of the run so far
     */
    record Saved(String code, String options, long next, long nanos, SeedStatistics sums) {}

    private static final JsonSerializer<Distinct> STATES_TO_TEXT =
            (states, type, context) -> new JsonPrimitive(states.text());
    private static final JsonDeserializer<Distinct> STATES_FROM_TEXT =
            (json, type, context) -> Distinct.of(json.getAsString());
    static final Gson GSON =
            new GsonBuilder()
                    .registerTypeAdapter(Distinct.class, STATES_TO_TEXT)
                    .registerTypeAdapter(Distinct.class, STATES_FROM_TEXT)
                    .create();

    boolean exists() {
        return Files.exists(file);
    }

    /** Reads the checkpoint, and checks that it has the same options and code as this run. */
    Saved load() throws IOException {
        if (!exists()) {
            throw new IllegalArgumentException(
                    "cannot resume: the checkpoint " + file + " does not exist");
        }
        Saved saved;
        try {
            saved = GSON.fromJson(Files.readString(file), Saved.class);
        } catch (JsonParseException broken) {
            saved = null;
        }
        if (saved == null || saved.sums() == null) {
            throw new IllegalArgumentException(file + " is not a checkpoint of a simulator run");
        }
        if (!saved.options().equals(options)) {
            throw new IllegalArgumentException(
                    "%s belongs to a run with %s, but this run has %s"
                            .formatted(file, saved.options(), options));
        }
        if (!saved.code().equals(code)) {
            throw new IllegalArgumentException(
                    "%s was written by different code (checksum %s, now %s); start again without --resume"
                            .formatted(file, saved.code(), code));
        }
        return saved;
    }

    /**
     * Replaces the checkpoint atomically, so that a killed process leaves the old one or the new
     * one.
     */
    void save(long next, long nanos, SeedStatistics sums) throws IOException {
        Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Saved saved = new Saved(code, options, next, nanos, sums);
        Files.writeString(fresh, GSON.toJson(saved));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes the checkpoint once the run has finished. */
    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    /**
     * Returns a checksum of this project's classes in the directories and jars of {@code
     * classPath}.
     */
    static String codeChecksum(String classPath) throws IOException {
        CRC32 all = new CRC32();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                addClasses(path, all);
            } else if (entry.endsWith(".jar") && Files.exists(path)) {
                try (var jar = FileSystems.newFileSystem(path)) {
                    addClasses(jar.getPath("/"), all);
                }
            }
        }
        return "%08x".formatted(all.getValue());
    }

    private static void addClasses(Path root, CRC32 all) throws IOException {
        if (Files.isDirectory(root.resolve("io/jangada"))) {
            try (Stream<Path> files = Files.walk(root.resolve("io/jangada"))) {
                for (Path one :
                        files.filter(file -> file.toString().endsWith(".class"))
                                .sorted()
                                .toList()) {
                    all.update(Files.readAllBytes(one));
                }
            }
        }
    }
}
