package io.jangada.backup.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Deletes the files of a timeline that no moment since a given time needs. */
final class Retention {
    private Retention() {}

    /** Keeps the newest full backup from before {@code cutoff}, and everything after it. */
    static void apply(Timeline timeline, Instant cutoff) throws IOException {
        BackupTarget target = timeline.target();
        target.discardAbandonedWrites();
        List<FullBackup> fulls = timeline.fullBackups();
        int expired = 0;
        // One with a later time ends the search, since the clocks of two writers may disagree.
        while (expired < fulls.size() && !fulls.get(expired).moment().time().isAfter(cutoff)) {
            expired++;
        }
        if (expired == 0) {
            return;
        }
        long keptIndex = fulls.get(expired - 1).moment().index();
        // The full backups go first, so an interrupted run leaves none whose changes are missing.
        for (FullBackup full : fulls.subList(0, expired - 1)) {
            target.delete(timeline.prefix() + full.path());
        }
        for (long folder : timeline.changeFolders()) {
            for (ChangeFile file :
                    folder < keptIndex ? timeline.changesIn(folder) : List.<ChangeFile>of()) {
                if (file.last().index() <= keptIndex) {
                    target.delete(timeline.prefix() + file.path());
                }
            }
        }
    }
}
