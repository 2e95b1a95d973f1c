package io.jangada.backup.archive.timeline;

import io.jangada.backup.archive.targets.DamagedFileException;
import io.jangada.backup.archive.targets.MissingKeyException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Checks that a reader has the keys of a timeline's end. A member that continued without them would
 * add plaintext or files of a foreign key, and then let retention delete the readable ones.
 */
public final class TimelineKeyCheck {
    private TimelineKeyCheck() {}

    /**
     * Opens the newest file of changes and the newest full backup.
     *
     * @throws MissingKeyException if one of them needs another key
     */
    public static void run(Timeline timeline) throws IOException {
        List<FullBackup> fulls = timeline.fullBackups();
        String changes = newestChanges(timeline);
        boolean isChecked = changes != null && opens(timeline, changes);
        if (fulls.isEmpty()) {
            return;
        }
        try {
            opens(timeline, fulls.getLast().path());
        } catch (IOException failed) {
            // A full backup on a bad sector or in cold storage must not stop the uploads.
            if (failed instanceof MissingKeyException || !isChecked) {
                throw failed;
            }
        }
    }

    private static @Nullable String newestChanges(Timeline timeline) throws IOException {
        List<Long> folders = timeline.changeFolders();
        if (folders.isEmpty()) {
            return null;
        }
        String folder = ChangeFile.folderPath(folders.getLast());
        String[] newest = {""};
        timeline.target()
                .list(
                        timeline.prefix() + folder,
                        name -> {
                            if (name.compareTo(newest[0]) > 0
                                    && ChangeFile.parse(folders.getLast(), name) != null) {
                                newest[0] = name;
                            }
                        });
        return newest[0].isEmpty() ? null : folder + newest[0];
    }

    private static boolean opens(Timeline timeline, String path) throws IOException {
        try {
            timeline.target().read(timeline.prefix() + path).close();
            return true;
        } catch (DamagedFileException | NoSuchFileException _) {
            return false;
        }
    }
}
