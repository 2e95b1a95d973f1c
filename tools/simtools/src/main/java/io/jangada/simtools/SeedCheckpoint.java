package io.jangada.simtools;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;

import io.jangada.sim.world.Distinct;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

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

    /** The checkpoint is missing, is unreadable or belongs to a different run. */
    static final class CannotResumeException extends Exception {
        private static final long serialVersionUID = 1;

        CannotResumeException(String message) {
            super(message);
        }
    }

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
    Saved load() throws CannotResumeException, IOException {
        if (!exists()) {
            throw new CannotResumeException(
                    "cannot resume: the checkpoint " + file + " does not exist");
        }
        Saved saved = parseOrNull(Files.readString(file));
        if (saved == null || saved.sums() == null) {
            throw new CannotResumeException(file + " is not a checkpoint of a simulator run");
        }
        if (!saved.options().equals(options)) {
            throw new CannotResumeException(
                    "%s belongs to a run with %s, but this run has %s"
                            .formatted(file, saved.options(), options));
        }
        if (!saved.code().equals(code)) {
            throw new CannotResumeException(
                    "%s was written by different code (checksum %s, now %s); start again without --resume"
                            .formatted(file, saved.code(), code));
        }
        return saved;
    }

    private static @Nullable Saved parseOrNull(String text) {
        try {
            return GSON.fromJson(text, Saved.class);
        } catch (JsonParseException broken) {
            return null;
        }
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
        Map<String, Long> found = new TreeMap<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                addDirectory(path, found);
            } else if (entry.endsWith(".jar") && Files.exists(path)) {
                addJar(path, found);
            }
        }
        CRC32 all = new CRC32();
        found.forEach((name, crc) -> all.update((name + crc).getBytes(UTF_8)));
        return "%08x".formatted(all.getValue());
    }

    private static boolean isProjectClass(String name) {
        return name.startsWith("io/jangada/") && name.endsWith(".class");
    }

    private static void addDirectory(Path folder, Map<String, Long> found) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path one : files.filter(Files::isRegularFile).toList()) {
                String name = folder.relativize(one).toString().replace(File.separatorChar, '/');
                if (isProjectClass(name)) {
                    CRC32 crc = new CRC32();
                    crc.update(Files.readAllBytes(one));
                    found.put(name, crc.getValue());
                }
            }
        }
    }

    private static void addJar(Path jar, Map<String, Long> found) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (isProjectClass(entry.getName())) {
                    found.put(entry.getName(), entry.getCrc());
                }
            }
        }
    }
}
