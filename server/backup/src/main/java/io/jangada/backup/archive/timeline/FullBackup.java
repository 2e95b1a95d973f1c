package io.jangada.backup.archive.timeline;

import io.jangada.backup.StoreBackupHeader;
import io.jangada.backup.archive.targets.DamagedFileException;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a full backup in a timeline. The file is an ordinary backup in Jangada's format.
 *
 * @param writer the incarnation of the member that wrote it
 */
public record FullBackup(Moment moment, long writer) {
    static final String FOLDER = "full/";

    private static final Pattern NAME =
            Pattern.compile("(0\\d{18})-r([0-8]?\\d{1,18})-t(\\d{1,15})-(\\p{XDigit}{16})\\.db");

    static @Nullable FullBackup parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new FullBackup(
                        new Moment(
                                Long.parseLong(parts.group(1)),
                                Long.parseLong(parts.group(2)),
                                Long.parseLong(parts.group(3))),
                        Long.parseUnsignedLong(parts.group(4), 16))
                : null;
    }

    /** The name without its extension, which also ends the name of a file of changes. */
    String stem() {
        return Timeline.padded(moment.index())
                + "-r"
                + moment.revision()
                + "-t"
                + moment.timeMillis()
                + "-%016x".formatted(writer);
    }

    public void requireHeader(Timeline timeline, StoreBackupHeader header)
            throws DamagedFileException {
        if (header.clusterId() != timeline.clusterId()
                || header.index() != moment.index()
                || header.revision() != moment.revision()) {
            throw new DamagedFileException(
                    "its header names another cluster or position than its path");
        }
    }

    /** The path within the timeline. */
    public String path() {
        return FOLDER + stem() + ".db";
    }
}
