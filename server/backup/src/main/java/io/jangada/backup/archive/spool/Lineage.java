package io.jangada.backup.archive.spool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;

/**
 * What a member knows about its history when its spool proves nothing: the incarnations that have
 * taken part in it, and its {@link TimelineMark}. The file and the response to a peer have the mark
 * in their first line, and one incarnation in each further one. Thread-safe.
 */
public final class Lineage {
    private static final System.Logger LOG = System.getLogger(Lineage.class.getName());

    private static final String FILE = "lineage";
    private static final int FILE_BYTES_MAX = 8 << 10;
    private static final int INCARNATIONS_MAX = 256;

    private final SpoolDisk disk;
    private final InstantSource wallClock;
    private final long rewritesAtStart;
    private final SequencedSet<Long> incarnations = new LinkedHashSet<>();
    private TimelineMark mark = TimelineMark.NONE;
    private boolean hasStartedTimeline;
    private String saved = "";
    private boolean isSaveFailing;

    /** Read without the lock, which is held during an fsync. */
    private volatile String text;

    Lineage(SpoolDisk disk, InstantSource wallClock) {
        this.disk = disk;
        this.wallClock = wallClock;
        try {
            if (disk.list().contains(FILE)) {
                try (InputStream in = disk.read(FILE)) {
                    saved = new String(in.readNBytes(FILE_BYTES_MAX), UTF_8);
                }
                merge(saved);
            }
        } catch (IOException | IllegalArgumentException _) {
            raiseMark(0); // The file may have noted a rewrite. A peer's choice overrides this.
        }
        rewritesAtStart = mark.rewrites();
        text = format();
    }

    /** Changes nothing if it throws. */
    private void merge(String other) {
        List<Long> known =
                other.lines()
                        .skip(1)
                        .limit(INCARNATIONS_MAX)
                        .map(id -> Long.parseUnsignedLong(id, 16))
                        .toList();
        mark = mark.max(TimelineMark.parse(other.lines().findFirst().orElse("")));
        for (long id : known.reversed()) {
            if (incarnations.size() < INCARNATIONS_MAX && !incarnations.contains(id)) {
                incarnations.addFirst(id);
            }
        }
    }

    Bytes encode() {
        return Bytes.utf8(text);
    }

    /** Adds what the peers know. */
    public synchronized void learn(List<Bytes> responses) {
        for (Bytes response : responses) {
            try {
                merge(response.text());
            } catch (IllegalArgumentException _) {
                // The response of a peer that has failed is empty.
            }
        }
        trySave();
    }

    public synchronized void addMembers(List<Long> members) {
        if (!incarnations.containsAll(members)) {
            members.forEach(incarnations::addLast);
            while (incarnations.size() > INCARNATIONS_MAX) {
                incarnations.removeFirst();
            }
            trySave();
        }
    }

    public synchronized boolean includes(long incarnation) {
        return incarnations.contains(incarnation);
    }

    public synchronized TimelineMark mark() {
        return mark;
    }

    public synchronized void choose(Timeline timeline, boolean isNew) {
        hasStartedTimeline |= isNew;
        mark = new TimelineMark(mark.rewrites(), timeline.name());
        trySave();
    }

    /** Notes that the timeline holds another history. */
    public synchronized void leave(Timeline timeline) {
        if (!mark.hasLeft(timeline)) {
            raiseMark(mark.rewrites() + 1);
            trySave();
        }
    }

    /** A log is rewritten only between two runs, so all members that notice it count it once. */
    synchronized void markRewritten() throws IOException {
        if (!hasStartedTimeline) {
            raiseMark(rewritesAtStart + 1);
            save();
        }
    }

    /** The suffix only has to differ from those of this cluster's other timelines. */
    private void raiseMark(long rewrites) {
        mark =
                mark.max(
                        TimelineMark.ofRewrite(
                                rewrites, Objects.hash(rewrites, wallClock.millis())));
    }

    public synchronized void retrySave() {
        if (!text.equals(saved)) {
            trySave();
        }
    }

    private void trySave() {
        try {
            save();
            isSaveFailing = false;
        } catch (IOException failed) {
            LOG.log(
                    isSaveFailing ? Level.DEBUG : Level.WARNING,
                    "cannot write %s/%s: %s".formatted(disk, FILE, failed.getMessage()));
            isSaveFailing = true;
        }
    }

    private void save() throws IOException {
        text = format();
        if (!text.equals(saved)) {
            disk.replace(FILE, text.getBytes(UTF_8));
            saved = text;
        }
    }

    private String format() {
        StringBuilder lines = new StringBuilder().append(mark).append('\n');
        incarnations.forEach(id -> lines.append(Long.toHexString(id)).append('\n'));
        return lines.toString();
    }
}
