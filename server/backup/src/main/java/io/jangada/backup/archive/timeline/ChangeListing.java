package io.jangada.backup.archive.timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A timeline's files of changes, ordered by their start. They may overlap and have gaps. A target
 * lists in any order, so this keeps a window of the next names, and lists again when that is empty.
 */
public final class ChangeListing {
    /** About 4 MiB. */
    private static final int WINDOW_FILES = 32 << 10;

    private static final Comparator<ChangeFile> ORDER =
            Comparator.comparingLong(ChangeFile::afterIndex)
                    .thenComparingLong(file -> -file.last().index())
                    .thenComparing(ChangeFile::path);

    private final Timeline timeline;
    private final long afterIndex;
    private final int windowFiles;
    private final TreeSet<ChangeFile> window = new TreeSet<>(ORDER);

    /** The folders with files beyond the window, each with the lowest start of those. */
    private final TreeMap<Long, Long> remaining = new TreeMap<>();

    private @Nullable ChangeFile returned;

    /** Lists the files from {@code firstFolder} on that have changes after {@code afterIndex}. */
    public ChangeListing(Timeline timeline, long firstFolder, long afterIndex) throws IOException {
        this(timeline, firstFolder, afterIndex, WINDOW_FILES);
    }

    ChangeListing(Timeline timeline, long firstFolder, long afterIndex, int windowFiles)
            throws IOException {
        this.timeline = timeline;
        this.afterIndex = afterIndex;
        this.windowFiles = windowFiles;
        timeline.changeFolders().forEach(folder -> remaining.put(folder, 0L));
        remaining.headMap(firstFolder).clear();
    }

    /** Returns null after the last file. */
    public @Nullable ChangeFile next() throws IOException {
        if (window.isEmpty()) {
            for (var folder : new TreeMap<>(remaining).entrySet()) {
                if (window.size() < windowFiles
                        || folder.getValue() <= window.last().afterIndex()) {
                    remaining.remove(folder.getKey());
                    timeline.listChanges(folder.getKey(), this::offer);
                }
            }
        }
        returned = window.pollFirst();
        return returned;
    }

    private void offer(ChangeFile file) {
        if (file.last().index() > afterIndex
                && (returned == null || ORDER.compare(file, returned) > 0)) {
            window.add(file);
            if (window.size() > windowFiles) {
                ChangeFile evicted = window.removeLast();
                remaining.merge(evicted.folder(), evicted.afterIndex(), Math::min);
            }
        }
    }
}
