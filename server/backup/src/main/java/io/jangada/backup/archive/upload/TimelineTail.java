package io.jangada.backup.archive.upload;

import io.jangada.backup.archive.spool.Lineage;
import io.jangada.backup.archive.timeline.ChangeFile;
import io.jangada.backup.archive.timeline.ChangeListing;
import io.jangada.backup.archive.timeline.FullBackup;
import io.jangada.backup.archive.timeline.Moment;
import io.jangada.backup.archive.timeline.Timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The end of a timeline, as its names give it.
 *
 * @param full its newest full backup; null if it has none
 * @param newest the last moment that the changes after {@code full} reach
 * @param files the number of files that lead from {@code full} to {@code newest}
 * @param end the last moment of any file, which may lie beyond a gap
 * @param lastFiles the newest files of changes, oldest first
 */
record TimelineTail(
        Timeline timeline,
        @Nullable FullBackup full,
        @Nullable Moment newest,
        int files,
        Moment end,
        List<ChangeFile> lastFiles) {
    private static final int LAST_FILES_MAX = 64;
    private static final Moment START = new Moment(0, 0, 0);

    static TimelineTail ofNew(Timeline timeline) {
        return new TimelineTail(timeline, null, null, 0, START, List.of());
    }

    /** Returns null unless {@code lineage} names the timeline or one of its writers. */
    static @Nullable TimelineTail read(Timeline timeline, Lineage lineage) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        boolean byMember = fulls.stream().anyMatch(each -> lineage.includes(each.writer()));
        FullBackup full = fulls.isEmpty() ? null : fulls.getLast();
        Moment newest = full == null ? null : full.moment();
        Moment end = START;
        int files = 0;
        Deque<ChangeFile> lastFiles = new ArrayDeque<>();
        ChangeListing listing = new ChangeListing(timeline, firstFolder(fulls), 0);
        for (ChangeFile file = listing.next(); file != null; file = listing.next()) {
            byMember |= lineage.includes(file.writer());
            if (newest != null && file.continues(newest.index())) {
                newest = file.last();
                files++;
            }
            if (file.last().index() > end.index()) {
                end = file.last();
                lastFiles.add(file);
                if (lastFiles.size() > LAST_FILES_MAX) {
                    lastFiles.removeFirst();
                }
            }
        }
        end = newest != null && newest.index() > end.index() ? newest : end;
        return byMember || lineage.mark().names(timeline)
                ? new TimelineTail(timeline, full, newest, files, end, List.copyOf(lastFiles))
                : null;
    }

    /** While the leader writes a full backup, other members still use the previous one's folder. */
    static long firstFolder(List<FullBackup> fulls) {
        return fulls.stream()
                .mapToLong(each -> each.moment().index())
                .filter(index -> index < fulls.getLast().moment().index())
                .max()
                .orElse(0);
    }
}
