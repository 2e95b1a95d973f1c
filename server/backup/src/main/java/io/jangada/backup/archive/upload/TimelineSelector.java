package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.spool.ChangeSpool;
import io.jangada.backup.archive.spool.HistoryMatch;
import io.jangada.backup.archive.spool.Lineage;
import io.jangada.backup.archive.spool.SpoolCursor;
import io.jangada.backup.archive.targets.BackupTarget;
import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.timeline.Change;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeReader;
import io.jangada.backup.archive.timeline.Timeline;
import io.jangada.backup.archive.timeline.TimelineKeyCheck;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Finds the timeline that holds this cluster's own history.
 *
 * <p>The cluster ID proves nothing, because founding or restoring with the same flags repeats it.
 * The random incarnations of the writers rule those clusters out. A repair and copied disks keep
 * the incarnations too, so the timeline's end is compared with the spool.
 *
 * @param previous what this process has written so far, which needs no comparison
 */
record TimelineSelector(
        BackupTarget target,
        BackupSource source,
        ChangeSpool spool,
        WriterFence fence,
        @Nullable TimelineWriter previous) {
    enum Continuation {
        /** The timeline ends in this member's history. */
        PROVEN,
        /** Nothing speaks against the timeline, but new moments must not depend on its files. */
        NEEDS_FULL,
        /** The timeline is ahead of this member, which does not lead and must not write. */
        AHEAD
    }

    record Selected(TimelineTail tail, Continuation continuation) {}

    /** Returns null if no timeline is this cluster's. */
    @Nullable Selected find(boolean isLeader) throws IOException {
        spool.lineage().learn(source.fetchPeerLineages());
        Selected found = findListed(isLeader);
        if (!isLeader || (found != null && found.tail().full() != null)) {
            return found;
        }
        source.awaitCommitted();
        ListingProbe.run(target, source.incarnation());
        return findListed(isLeader);
    }

    private @Nullable Selected findListed(boolean isLeader) throws IOException {
        Lineage lineage = spool.lineage();
        Selected unproven = null;
        Timeline newest = null;
        for (Timeline timeline : candidates()) {
            TimelineTail tail = TimelineTail.read(timeline, lineage);
            if (tail == null) {
                continue;
            }
            if (tail.end().index() > spool.coverage().lastIndex()) {
                if (!isLeader) {
                    return new Selected(tail, Continuation.AHEAD);
                }
                source.awaitCommitted();
            }
            HistoryMatch match =
                    previous != null && previous.hasWrittenEndOf(tail)
                            ? HistoryMatch.SAME
                            : compare(tail);
            if (match == HistoryMatch.SAME) {
                TimelineKeyCheck.run(timeline);
                return new Selected(tail, Continuation.PROVEN);
            }
            if (match == HistoryMatch.UNPROVEN
                    && newest == null
                    && !lineage.mark().hasLeft(timeline)) {
                TimelineKeyCheck.run(timeline);
                unproven = new Selected(tail, Continuation.NEEDS_FULL);
            }
            newest = Objects.requireNonNullElse(newest, timeline);
            if (!isLeader || lineage.mark().names(timeline)) {
                break;
            }
        }
        if (isLeader && unproven == null && newest != null) {
            fence.leave(newest, "holds another history");
        }
        return unproven;
    }

    /** Returns the newest first. A clone's timelines have this cluster's incarnations too. */
    private List<Timeline> candidates() throws IOException {
        List<Timeline> found =
                Timeline.findInside(target).reversed().stream()
                        .filter(timeline -> timeline.clusterId() == source.clusterId())
                        .takeWhile(timeline -> !fence.hasLeft(timeline))
                        .toList();
        for (Timeline timeline : found) {
            if (spool.lineage().mark().names(timeline) && RivalNotices.hasAcknowledged(timeline)) {
                return List.of(timeline);
            }
        }
        return found;
    }

    /** Compares backwards from the end, up to a difference or an entry that proves the rest. */
    private HistoryMatch compare(TimelineTail tail) throws IOException {
        if (spool.contradicts(tail.end().index(), tail.end().revision())) {
            return HistoryMatch.DIFFERENT;
        }
        long comparedAfter = tail.end().index();
        for (ChangeFile file : tail.lastFiles().reversed()) {
            try {
                HistoryMatch match = compare(tail.timeline(), file);
                boolean isAdjacent = file.last().index() >= comparedAfter;
                if (match == null || (match == HistoryMatch.SAME && !isAdjacent)) {
                    break;
                }
                if (match != HistoryMatch.UNPROVEN) {
                    return match;
                }
                comparedAfter = isAdjacent ? file.afterIndex() : comparedAfter;
            } catch (DamagedFileException _) {
                // An earlier file can still show a difference.
            }
        }
        return HistoryMatch.UNPROVEN;
    }

    /** Returns null if the spool has lost the file's changes. */
    private @Nullable HistoryMatch compare(Timeline timeline, ChangeFile file) throws IOException {
        long after = Math.max(file.afterIndex(), spool.coverage().afterIndex());
        if (after >= file.last().index()) {
            return null;
        }
        HistoryMatch result = HistoryMatch.UNPROVEN;
        try (ChangeReader reader = timeline.open(file);
                SpoolCursor own = spool.readAfter(after)) {
            while (reader.lastIndex() < file.last().index() && result != HistoryMatch.DIFFERENT) {
                Change stored = reader.next();
                try {
                    HistoryMatch match =
                            stored.moment().index() > after ? own.compare(stored) : result;
                    result = match == HistoryMatch.UNPROVEN ? result : match;
                } catch (IOException _) {
                    return null;
                }
            }
        }
        return result;
    }
}
