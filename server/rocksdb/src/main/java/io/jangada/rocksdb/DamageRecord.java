package io.jangada.rocksdb;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The damage that was found in one engine, with a line for each file. It is kept beside the
 * engine's files, so that no compaction reads them after a restart. Losing it only means finding
 * the damage again. Thread-safe.
 */
final class DamageRecord {
    private static final System.Logger LOG = System.getLogger(DamageRecord.class.getName());

    private static final String FILE = "DAMAGED";
    private static final Pattern TABLE_FILE = Pattern.compile("[0-9]+\\.sst");

    /** Stands for damage whose table file is unknown, or beyond {@link #FILES_MAX}. */
    private static final String ANY_FILE = "";

    private static final int FILES_MAX = 64;

    private final Path file;
    private final SequencedMap<String, String> messagesByTable = new LinkedHashMap<>();

    DamageRecord(Path engine) {
        this.file = engine.resolve(FILE);
    }

    /** Adds what earlier runs have found. */
    synchronized void load() {
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file).forEach(this::put);
            }
        } catch (IOException error) {
            put(file + " cannot be read: " + error);
        }
    }

    /** Returns whether {@code message} is about a file that was not known to be damaged. */
    synchronized boolean put(String message) {
        Matcher table = TABLE_FILE.matcher(message);
        String name = table.find() && messagesByTable.size() < FILES_MAX ? table.group() : ANY_FILE;
        return messagesByTable.putIfAbsent(name, message.strip().replace('\n', ' ')) == null;
    }

    synchronized void save() {
        try {
            Files.write(file, messagesByTable.values());
        } catch (IOException error) {
            LOG.log(Level.WARNING, "cannot write " + file + ": " + error);
        }
    }

    static boolean namesTableFile(String message) {
        return TABLE_FILE.matcher(message).find();
    }

    synchronized boolean mayInclude(String tableFile) {
        return messagesByTable.containsKey(ANY_FILE)
                || messagesByTable.containsKey(String.valueOf(Path.of(tableFile).getFileName()));
    }

    /** The first damage that was found; null if there is none. */
    synchronized @Nullable String first() {
        return messagesByTable.isEmpty() ? null : messagesByTable.firstEntry().getValue();
    }
}
