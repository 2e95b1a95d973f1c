package io.jangada.backup.archive;

import io.jangada.embedded.internal.backup.Sha256;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;

/**
 * Finds the timeline that holds this cluster's own history, and how far it reaches.
 *
 * <p>The cluster ID proves nothing, because founding or restoring with the same flags repeats it. A
 * timeline is this cluster's if a current member has written to it, which the random incarnations
 * tell, and if its newest changes are the member's own. The latter catches a cluster whose disks
 * were all rolled back or cloned.
 */
record TimelineSelector(BackupTarget target, BackupSource source, ChangeSpool spool) {
    /**
     * The end of a timeline.
     *
     * @param full its newest full backup; null if it needs a new one
     * @param newest the last moment that the changes after {@code full} reach
     * @param files the number of files of changes after {@code full}
     */
    record Tail(Timeline timeline, @Nullable FullBackup full, @Nullable Moment newest, int files) {}

    /**
     * Returns null if no timeline is this cluster's.
     *
     * @param isLeader if false, that may also mean that this member is behind
     */
    @Nullable Tail find(boolean isLeader) throws IOException {
        Tail tail = findListed(isLeader);
        if (!isLeader || (tail != null && tail.full() != null)) {
            return tail;
        }
        ListingProbe.run(target, source.incarnation());
        return findListed(isLeader);
    }

    private @Nullable Tail findListed(boolean isLeader) throws IOException {
        Tail withGap = null;
        for (Timeline timeline : Timeline.findInside(target).reversed()) {
            Tail tail =
                    timeline.clusterId() == source.clusterId() ? examine(timeline, isLeader) : null;
            if (tail == null) {
                continue;
            }
            if (tail.newest() != null && spool.coverage().continues(tail.newest().index())) {
                return tail;
            }
            withGap = Objects.requireNonNullElse(withGap, tail);
        }
        return withGap;
    }

    private @Nullable Tail examine(Timeline timeline, boolean isLeader) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        FullBackup full = fulls.isEmpty() ? null : fulls.getLast();
        ChangeFiles changes = timeline.changesFrom(full == null ? 0 : full.moment().index());
        boolean byMember =
                (full != null && source.isMemberIncarnation(full.writer()))
                        || changes.all().stream()
                                .anyMatch(file -> source.isMemberIncarnation(file.writer()));
        if (!byMember) {
            return null;
        }
        TimelineKeyCheck.run(timeline);
        if (full == null) {
            return new Tail(timeline, null, null, 0);
        }
        List<ChangeFile> chain = changes.chainFrom(full.moment());
        Moment newest = changes.reachFrom(full.moment());
        if (newest.index() > spool.coverage().lastIndex() && isLeader) {
            source.awaitCommitted();
        }
        try {
            boolean agrees =
                    newest.index() <= spool.coverage().lastIndex()
                            && (chain.isEmpty() || agreesWithSpool(timeline, chain.getLast()));
            return agrees ? new Tail(timeline, full, newest, chain.size()) : null;
        } catch (DamagedFileException _) {
            return new Tail(timeline, null, null, 0); // Nothing after that file could be restored.
        }
    }

    /** Compares the part of the file that the spool still has. */
    private boolean agreesWithSpool(Timeline timeline, ChangeFile file) throws IOException {
        long after = Math.max(file.afterIndex(), spool.coverage().afterIndex());
        long last = file.last().index();
        if (after >= last) {
            return true;
        }
        MessageDigest own = Sha256.newDigest();
        try {
            spool.read(after, change -> change.moment().index() <= last && add(own, change));
        } catch (IOException _) {
            return true; // The uploader finds that the spool has lost changes, if it needs them.
        }
        MessageDigest stored = Sha256.newDigest();
        try (ChangeReader reader = timeline.open(file)) {
            while (reader.lastIndex() < last) {
                Change change = reader.next();
                if (change.moment().index() > after) {
                    add(stored, change);
                }
            }
        }
        return MessageDigest.isEqual(own.digest(), stored.digest());
    }

    /** Leaves out times and marks, which differ between members. Always returns true. */
    private static boolean add(MessageDigest digest, Change change) {
        if (!change.isMark()) {
            Moment moment = change.moment();
            digest.update(
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(moment.index())
                            .putLong(moment.revision())
                            .flip());
            digest.update(change.command().buffer());
        }
        return true;
    }
}
