package io.jangada.backup.archive.spool;

import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** Reads a spool's changes in order. A method throws if the spool has lost the next one. */
public final class SpoolCursor implements AutoCloseable {
    private final SpoolDisk disk;
    private final long clusterId;
    private final ChangeSpool.Coverage covered;
    private long position;
    private @Nullable ChangeReader reader;
    private long fileEnd;
    private @Nullable Change ahead;

    SpoolCursor(SpoolDisk disk, long clusterId, ChangeSpool.Coverage covered, long afterIndex) {
        this.disk = disk;
        this.clusterId = clusterId;
        this.covered = covered;
        this.position = afterIndex;
    }

    /** Returns null after the last change. */
    public @Nullable Change next() throws IOException {
        Change next = peek();
        ahead = null;
        return next;
    }

    private @Nullable Change peek() throws IOException {
        while (ahead == null && position < covered.lastIndex()) {
            Change change = (reader == null || position >= fileEnd ? openFile() : reader).next();
            if (change.moment().index() > position) {
                position = change.moment().index();
                ahead = position <= covered.lastIndex() ? change : null;
            }
        }
        return ahead;
    }

    private ChangeReader openFile() throws IOException {
        close();
        List<Long> files = covered.files();
        int found = Collections.binarySearch(files, position);
        int at = found >= 0 ? found : -found - 2;
        if (at < 0) {
            throw new IOException("this member no longer has the changes after entry " + position);
        }
        fileEnd = at + 1 < files.size() ? files.get(at + 1) : Long.MAX_VALUE;
        reader =
                new ChangeReader(
                        disk.read(Timeline.padded(files.get(at))), clusterId, files.get(at));
        return reader;
    }

    /**
     * Advances past the next change of another recording of the log. Each recording has every
     * command, but marks of its own.
     */
    public HistoryMatch compare(Change other) throws IOException {
        long index = other.moment().index();
        Change own = peek();
        while (own != null && own.isMark() && own.moment().index() < index) {
            ahead = null;
            own = peek();
        }
        if (own == null || own.moment().index() > index) {
            return other.isMark() || index > covered.lastIndex()
                    ? HistoryMatch.UNPROVEN
                    : HistoryMatch.DIFFERENT;
        }
        ahead = null;
        return HistoryMatch.of(own, other);
    }

    @Override
    public void close() {
        try {
            if (reader != null) {
                reader.close();
            }
        } catch (IOException _) {
            // The file was only read.
        }
        reader = null;
    }
}
