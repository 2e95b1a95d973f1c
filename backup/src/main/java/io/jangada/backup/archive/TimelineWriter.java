package io.jangada.backup.archive;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;

/** Appends the spool's changes to a timeline, and knows whether they can be restored. */
final class TimelineWriter {
    /** A file ends with the change that reaches this size. */
    static final long FILE_BYTES_MAX = 16 << 20;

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

    /** What the next file will hold. */
    private static final class Extent {
        private @Nullable Moment last;
        private long commandBytes;
        private long largestBytes;
        private boolean endsWithMark;
    }

    private final Timeline timeline;
    private final BackupSource source;
    private final ChangeSpool spool;
    private Chain chain;
    private @Nullable FullBackup full;
    private @Nullable Moment uploaded;
    private @Nullable Moment restorable;
    private long folder;
    private int filesSinceFull;

    TimelineWriter(TimelineSelector.Tail tail, BackupSource source, ChangeSpool spool) {
        this.timeline = tail.timeline();
        this.source = source;
        this.spool = spool;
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

    int filesSinceFull() {
        return filesSinceFull;
    }

    /**
     * Uploads one file of changes up to {@code indexMax}, and returns its size; 0 if none is due.
     */
    long uploadChanges(long indexMax) throws IOException {
        if (uploaded == null || isBroken() || uploaded.index() >= spool.coverage().lastIndex()) {
            return 0;
        }
        long after = uploaded.index();
        requireFullBackup();
        Extent extent = measure(after, indexMax);
        Moment last = extent.last;
        if (last == null) {
            return 0;
        }
        long bytes =
                ChangeWriter.HEADER_BYTES
                        + extent.commandBytes
                        + (extent.endsWithMark ? ChangeWriter.FIELD_BYTES + Integer.BYTES : 0);
        BackupTarget target = timeline.target();
        BackupSource.Charge memory =
                source.charge(target.writeBufferBytes(bytes) + 2 * extent.largestBytes);
        try {
            ChangeFile file = new ChangeFile(folder, after, last, source.incarnation());
            target.write(timeline.prefix() + file.path(), bytes, out -> copy(after, last, out));
        } finally {
            memory.release();
        }
        uploaded = last;
        restorable = chain == Chain.COMPLETE ? last : restorable;
        filesSinceFull++;
        return bytes;
    }

    /** Changes that are written to an emptied target would look like a working backup. */
    private void requireFullBackup() throws IOException {
        FullBackup needed = full;
        if (chain != Chain.COMPLETE || needed == null || timeline.fullBackups().contains(needed)) {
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
    private Extent measure(long after, long indexMax) throws GapException {
        Extent extent = new Extent();
        try {
            spool.read(
                    after,
                    change -> {
                        if (change.moment().index() > indexMax) {
                            return false;
                        }
                        long bytes = change.isMark() ? 0 : ChangeWriter.encodedBytes(change);
                        extent.last = change.moment();
                        extent.endsWithMark = change.isMark();
                        extent.commandBytes += bytes;
                        extent.largestBytes = Math.max(extent.largestBytes, bytes);
                        return extent.commandBytes < FILE_BYTES_MAX;
                    });
            return extent;
        } catch (IOException lost) {
            chain = Chain.BROKEN;
            throw new GapException(String.valueOf(lost.getMessage()));
        }
    }

    private void copy(long after, Moment last, OutputStream out) throws IOException {
        ChangeWriter writer = new ChangeWriter(out, timeline.clusterId(), after);
        spool.read(
                after,
                change -> {
                    boolean isLast = change.moment().index() >= last.index();
                    if (isLast || !change.isMark()) {
                        writer.write(change);
                    }
                    return !isLast;
                });
    }

    /** Uploads the changes up to a full backup that is about to be written. */
    void beginFull(Moment moment) throws IOException {
        while (uploadChanges(moment.index()) > 0) {}
        if (isBroken()) {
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
