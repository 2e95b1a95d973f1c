package io.jangada.backup.archive.timeline;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file of changes in a timeline. It has every command from the entry after {@code
 * afterIndex} up to {@code last}. Files of two members may overlap, and then agree.
 *
 * @param folder the index of the newest full backup that was begun before. A new leader thus lists
 *     only the files that it needs.
 * @param writer the incarnation of the member that wrote it
 */
public record ChangeFile(long folder, long afterIndex, Moment last, long writer) {
    static final String FOLDER = "changes/";

    private static final Pattern NAME = Pattern.compile("(0\\d{18})-(.*)\\.log");

    static @Nullable ChangeFile parse(long folder, String name) {
        Matcher parts = NAME.matcher(name);
        FullBackup end = parts.matches() ? FullBackup.parse(parts.group(2) + ".db") : null;
        return end == null
                ? null
                : new ChangeFile(
                        folder, Long.parseLong(parts.group(1)), end.moment(), end.writer());
    }

    static String folderPath(long folder) {
        return FOLDER + Timeline.padded(folder) + "/";
    }

    /** Whether the file has the entry after {@code index}. */
    public boolean continues(long index) {
        return afterIndex <= index && index < last.index();
    }

    /** The path within the timeline. */
    public String path() {
        return folderPath(folder)
                + Timeline.padded(afterIndex)
                + "-"
                + new FullBackup(last, writer).stem()
                + ".log";
    }
}
