package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.spool.SpoolCursor;
import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.Moment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Describes a file before it is written, so that another writer can compare it with its own history
 * although the file may arrive at any later time.
 *
 * @param checksum of the commands after {@code afterIndex}, up to {@code index}
 */
record AnnouncedUpload(long afterIndex, long index, long revision, long checksum) {
    static final AnnouncedUpload NONE = new AnnouncedUpload(0, 0, 0, 0);

    private static final int ENTRIES_BEFORE_FULL = 8;

    /** A full backup is described by the last entries before it, as far as the spool has them. */
    static AnnouncedUpload ofFull(Moment moment, ChangeSpool spool) {
        long index = moment.index();
        long after = Math.max(index - ENTRIES_BEFORE_FULL, spool.coverage().afterIndex());
        try {
            if (after < index && index <= spool.coverage().lastIndex()) {
                return new AnnouncedUpload(
                        after, index, moment.revision(), checksum(spool, after, index));
            }
        } catch (IOException _) {
            // The revision remains.
        }
        return new AnnouncedUpload(index, index, moment.revision(), 0);
    }

    /** Marks do not count, since each member has its own. */
    static void add(CRC32C checksum, Change change) {
        if (!change.isMark()) {
            checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, change.moment().index()));
            checksum.update(change.command().buffer());
        }
    }

    /** Whether the spool shows that the file belongs to another history. */
    boolean contradicts(ChangeSpool spool) {
        if (spool.contradicts(index, revision)) {
            return true;
        }

        try {
            return checksum(spool, afterIndex, index) != checksum;
        } catch (IOException _) {
            return false; // This member then writes nothing that overlaps the file.
        }
    }

    private static long checksum(ChangeSpool spool, long afterIndex, long index)
            throws IOException {
        CRC32C checksum = new CRC32C();
        try (SpoolCursor cursor = spool.readAfter(afterIndex)) {
            for (Change change = cursor.next();
                    change != null && change.moment().index() <= index;
                    change = cursor.next()) {
                add(checksum, change);
            }
        }
        return checksum.getValue();
    }
}
