package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.spool.SpoolCursor;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeWriter;
import io.jangada.backup.archive.timeline.ClockStep;
import io.jangada.backup.archive.timeline.Discontinuity;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.HistoryFile;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.kv.History;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/** Appends the spool's changes to a timeline, and knows whether they can be restored. */
final class TimelineWriter {
    /** A file ends with the change that reaches this size. */
    private static final long FILE_BYTES_MAX = 16 << 20;

    private enum Chain {
        /** A full backup and the changes since lead up to the last uploaded change. */
        COMPLETE,
        /** They will, once the full backup in progress is stored. */
        AWAITS_FULL,
        /** Only a new full backup can make further changes useful. */
        BROKEN
    }

    /** The timeline cannot be continued without a new full backup. */
    static final class GapException extends IOException {
        private static final long serialVersionUID = 1;

        GapException(String cause) {
            super(cause);
        }
    }

    /** What an upload has stored. */
    enum Uploaded {
        NOTHING,
        SOME,
        ALL
    }

    /** What the next file will hold. */
    private static final class Extent {
        private @Nullable Moment last;
        private final CRC32C checksum = new CRC32C();
        private long commandBytes;
        private long largestBytes;
        private boolean endsWithMark;
        private boolean isCutShort;
        private @Nullable Discontinuity endsAt;
    }

    private final Timeline timeline;
    private final BackupSource source;
    private final ChangeSpool spool;
    private final WriterFence fence;
    private Chain chain;
    private @Nullable FullBackup full;
    private @Nullable Moment uploaded;
    private @Nullable Moment restorable;
    private long folder;
    private int filesSinceFull;
    private @Nullable History recorded;

    TimelineWriter(TimelineTail tail, BackupSource source, ChangeSpool spool, WriterFence fence) {
        this.timeline = tail.timeline();
        this.source = source;
        this.spool = spool;
        this.fence = fence;
        this.full = tail.full();
        this.uploaded = tail.newest();
        this.restorable = tail.newest();
        this.chain = full == null ? Chain.BROKEN : Chain.COMPLETE;
        this.folder = full == null ? 0 : full.moment().index();
        this.filesSinceFull = tail.files();
    }

    Timeline timeline() {
        return timeline;
    }

    @Nullable FullBackup full() {
        return full;
    }

    /** The newest moment that the timeline can restore. */
    @Nullable Moment restorable() {
        return restorable;
    }

    boolean isBroken() {
        return chain == Chain.BROKEN;
    }

    /** Whether everything that was uploaded can be restored. */
    boolean isComplete() {
        return chain == Chain.COMPLETE;
    }

    /** Adds no changes to an end of which the spool has nothing to compare. */
    void distrustUncomparedEnd() {
        if (isComplete() && uploaded != null && uploaded.index() <= spool.coverage().afterIndex()) {
            chain = Chain.BROKEN;
        }
    }

    boolean hasWrittenEndOf(TimelineTail tail) {
        return timeline.equals(tail.timeline())
                && (tail.end().equals(uploaded)
                        || (full != null && tail.end().equals(full.moment())));
    }

    int filesSinceFull() {
        return filesSinceFull;
    }

    void recordHistory(@Nullable History history) throws IOException {
        if (history != null && !history.equals(recorded)) {
            if (HistoryFile.list(timeline).stream().noneMatch(each -> each.id() == history.id())) {
                HistoryFile.write(timeline, history);
            }
            recorded = history;
        }
    }

    /** Uploads one file of changes up to {@code indexMax}. */
    Uploaded uploadChanges(long indexMax) throws IOException {
        Moment after = uploaded;
        if (after == null
                || isBroken()
                || after.index() >= Math.min(indexMax, spool.coverage().lastIndex())) {
            return Uploaded.NOTHING;
        }
        requireFullBackup();
        Extent extent;
        try {
            extent = measure(after, indexMax);
        } catch (GapException lost) {
            chain = Chain.BROKEN;
            throw lost;
        }
        Moment last = extent.last;
        if (last == null) {
            if (extent.endsAt == Discontinuity.SKIP) {
                chain = Chain.BROKEN;
                throw new GapException(
                        "the standby has taken a new copy or a very large revision after " + after);
            }
            // A full backup in progress may be the only copy of the old history.
            if (extent.endsAt == Discontinuity.OTHER_HISTORY && isComplete()) {
                throw fence.end(timeline);
            }
            return Uploaded.NOTHING;
        }
        fence.announce(
                timeline,
                new AnnouncedUpload(
                        after.index(), last.index(), last.revision(), extent.checksum.getValue()));
        write(new ChangeFile(folder, after.index(), last, source.incarnation()), extent);
        uploaded = last;
        restorable = chain == Chain.COMPLETE ? last : restorable;
        filesSinceFull++;
        return extent.isCutShort ? Uploaded.SOME : Uploaded.ALL;
    }

    void uploadUpTo(long index) throws IOException {
        while (uploadChanges(index) == Uploaded.SOME) {}
    }

    /** Uploads the changes of a damaged file again, if the spool still has them. */
    void uploadAgain(ChangeFile damaged) throws IOException {
        Moment after = new Moment(damaged.afterIndex(), 0, 0);
        try {
            while (after.index() < damaged.last().index()) {
                Extent extent = measure(after, damaged.last().index());
                // Another member's file may end with a mark that this spool lacks.
                extent = extent.last == null ? measure(after, Long.MAX_VALUE) : extent;
                Moment last = extent.last;
                if (last == null) {
                    return;
                }
                write(
                        new ChangeFile(damaged.folder(), after.index(), last, source.incarnation()),
                        extent);
                after = last;
            }
        } catch (GapException _) {
            // The moments up to the next full backup are lost.
        }
    }

    private void write(ChangeFile file, Extent extent) throws IOException {
        long bytes =
                ChangeWriter.HEADER_BYTES
                        + extent.commandBytes
                        + (extent.endsWithMark ? ChangeWriter.FIELD_BYTES + Integer.BYTES : 0);
        BackupTarget target = timeline.target();
        BackupSource.Charge memory =
                source.charge(target.writeBufferBytes(bytes) + 2 * extent.largestBytes);
        try {
            target.write(timeline.prefix() + file.path(), bytes, out -> copy(file, out));
        } finally {
            memory.release();
        }
    }

    /** Changes that are written to an emptied target would look like a working backup. */
    private void requireFullBackup() throws IOException {
        FullBackup needed = full;
        if (chain != Chain.COMPLETE || needed == null) {
            return;
        }
        List<FullBackup> fulls = timeline.fullBackups();
        if (TimelineTail.firstFolder(fulls) > folder) {
            // The next leader would not look for changes in this folder.
            throw new IOException("another member has stored newer full backups");
        }
        if (fulls.contains(needed)) {
            return;
        }
        ListingProbe.run(timeline.target(), source.incarnation());
        if (!timeline.fullBackups().contains(needed)) {
            chain = Chain.BROKEN;
            full = null;
            restorable = null;
            throw new GapException(timeline.locate(needed.path()) + " is gone");
        }
    }

    /** A file's name and size precede its contents, so the spool is read twice. */
    private Extent measure(Moment after, long indexMax) throws GapException {
        Extent extent = new Extent();
        try (SpoolCursor cursor = spool.readAfter(after.index())) {
            while (!extent.isCutShort) {
                Change change = cursor.next();
                if (change == null || change.moment().index() > indexMax) {
                    break;
                }
                extent.endsAt = Discontinuity.decode(change.command());
                if (extent.endsAt != null) {
                    extent.isCutShort = true;
                    break;
                }
                // A file ends on each side of a step back, so that the names show both times.
                Moment previous = Objects.requireNonNullElse(extent.last, after);
                boolean stepsBack = ClockStep.between(previous, change.moment()) != null;
                if (!stepsBack || extent.last == null) {
                    long bytes = change.isMark() ? 0 : ChangeWriter.encodedBytes(change);
                    extent.last = change.moment();
                    extent.endsWithMark = change.isMark();
                    AnnouncedUpload.add(extent.checksum, change);
                    extent.commandBytes += bytes;
                    extent.largestBytes = Math.max(extent.largestBytes, bytes);
                }
                extent.isCutShort = stepsBack || extent.commandBytes >= FILE_BYTES_MAX;
            }
            return extent;
        } catch (IOException lost) {
            throw new GapException(String.valueOf(lost.getMessage()));
        }
    }

    private void copy(ChangeFile file, OutputStream out) throws IOException {
        ChangeWriter writer = new ChangeWriter(out, timeline.clusterId(), file.afterIndex());
        try (SpoolCursor cursor = spool.readAfter(file.afterIndex())) {
            boolean isLast = false;
            while (!isLast) {
                Change change = Objects.requireNonNull(cursor.next());
                isLast = change.moment().index() >= file.last().index();
                if (isLast || !change.isMark()) {
                    writer.write(change);
                }
            }
        }
    }

    /** Uploads the changes up to a full backup that is about to be written. */
    void beginFull(Moment moment) throws IOException {
        uploadUpTo(moment.index());
        if (isBroken()) {
            if (uploaded != null && spool.endsTimeline(uploaded.index(), moment.index())) {
                throw fence.end(timeline);
            }
            fence.announce(timeline, AnnouncedUpload.ofFull(moment, spool));
            chain = Chain.AWAITS_FULL;
            uploaded = moment;
        }
        folder = moment.index();
        filesSinceFull = 0;
    }

    void onFullStored(FullBackup stored) {
        full = stored;
        if (chain == Chain.AWAITS_FULL) {
            chain = Chain.COMPLETE;
            restorable = uploaded;
        } else if (restorable == null || restorable.index() < stored.moment().index()) {
            restorable = stored.moment();
        }
    }

    void onFullFailed() {
        chain = chain == Chain.AWAITS_FULL ? Chain.BROKEN : chain;
    }
}
