package io.jangada.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * What a member knows about its history when its spool proves nothing: the members that it has met,
 * and the timeline that it chose last. The file has the timeline in its first line, and one
 * incarnation in each further one. Thread-safe.
 */
final class Lineage {
    private static final System.Logger LOG = System.getLogger(Lineage.class.getName());
    private static final String FILE = "lineage";
    private static final int FILE_BYTES_MAX = 8 << 10;
    private static final int INCARNATIONS_MAX = 256;

    private static final String REWRITTEN = "rewritten";

    private final SpoolDisk disk;
    private final SequencedSet<Long> incarnations = new LinkedHashSet<>();
    private String chosen = "";
    private boolean hasChosenSinceStart;

    Lineage(SpoolDisk disk) {
        this.disk = disk;
        try {
            if (disk.list().contains(FILE)) {
                load();
            }
        } catch (IOException | NumberFormatException _) {
            chosen = REWRITTEN; // That is what the file may have said.
        }
    }

    private void load() throws IOException {
        try (InputStream in = disk.read(FILE)) {
            String text = new String(in.readNBytes(FILE_BYTES_MAX), UTF_8);
            chosen = text.lines().findFirst().orElse(REWRITTEN);
            text.lines().skip(1).forEach(id -> incarnations.add(Long.parseUnsignedLong(id, 16)));
        }
    }

    synchronized void addMembers(List<Long> members) {
        if (!incarnations.containsAll(members)) {
            members.forEach(incarnations::addLast);
            while (incarnations.size() > INCARNATIONS_MAX) {
                incarnations.removeFirst();
            }
            trySave();
        }
    }

    synchronized boolean hasMet(long incarnation) {
        return incarnations.contains(incarnation);
    }

    synchronized void choose(Timeline timeline) {
        hasChosenSinceStart = true;
        if (!isChosen(timeline)) {
            chosen = timeline.name();
            trySave();
        }
    }

    synchronized boolean isChosen(Timeline timeline) {
        return chosen.equals(timeline.name());
    }

    /** Whether the timeline may hold a history that this member has left. */
    synchronized boolean hasLeft(Timeline timeline) {
        return chosen.equals(REWRITTEN)
                || (chosen.startsWith("%016x".formatted(timeline.clusterId()))
                        && timeline.name().compareTo(chosen) < 0);
    }

    /** A log is rewritten only between two runs, so a choice of this run stands. */
    synchronized void markRewritten() throws IOException {
        if (!hasChosenSinceStart) {
            chosen = REWRITTEN;
            save();
        }
    }

    private void trySave() {
        try {
            save();
        } catch (IOException failed) {
            LOG.log(
                    Level.WARNING,
                    "cannot write %s/%s: %s".formatted(disk, FILE, failed.getMessage()));
        }
    }

    private void save() throws IOException {
        StringBuilder text = new StringBuilder(chosen).append('\n');
        incarnations.forEach(id -> text.append(Long.toHexString(id)).append('\n'));
        disk.replace(FILE, text.toString().getBytes(UTF_8));
    }
}
